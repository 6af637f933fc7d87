import {
  type DiagnosticEntry,
  type DiagnosticId,
  type DiagnosticPage,
  diagnosticIds,
} from '../../model/core/diagnostic.ts';
import { backupDiagnostic } from './backup/backup.ts';
import { clientsDiagnostic } from './clients.ts';
import { defragPlanDiagnostic } from './defrag-plan.ts';
import type { ArgumentOptions, Diagnostic, DiagnosticWithArgument } from './diagnostic.ts';
import { diskDiagnostic } from './disk.ts';
import { fsyncDiagnostic } from './fsync/fsync.ts';
import { hashKvDiagnostic } from './hashkv.ts';
import { healthDiagnostic } from './health.ts';
import { keyspaceDiagnostic } from './keyspace/keyspace.ts';
import { logsDiagnostic } from './logs.ts';
import { networkDiagnostic } from './network.ts';
import { objectDiagnostic } from './object/object.ts';
import { perfDiagnostic } from './perf/perf.ts';
import { writersDiagnostic } from './writers.ts';

const diagnosticsById: Readonly<Record<DiagnosticId, Diagnostic | DiagnosticWithArgument>> = {
  health: healthDiagnostic,
  hashkv: hashKvDiagnostic,
  network: networkDiagnostic,
  'defrag-plan': defragPlanDiagnostic,
  writers: writersDiagnostic,
  keyspace: keyspaceDiagnostic,
  object: objectDiagnostic,
  logs: logsDiagnostic,
  clients: clientsDiagnostic,
  disk: diskDiagnostic,
  fsync: fsyncDiagnostic,
  perf: perfDiagnostic,
  backup: backupDiagnostic,
};

/** In display order. */
export const diagnosticEntries: readonly (DiagnosticEntry & DiagnosticPage)[] = diagnosticIds.map(
  (id) => diagnosticsById[id],
);

/** The diagnostics that take no argument. */
export const diagnostics: readonly Diagnostic[] = diagnosticIds.flatMap((id) => {
  const entry = diagnosticsById[id];
  return 'run' in entry ? [entry] : [];
});

export type DiagnosticRequest = { readonly id: DiagnosticId; readonly argument?: string | undefined };

export function resolveDiagnostic({ id, argument = '' }: DiagnosticRequest, options: ArgumentOptions): Diagnostic {
  const entry = diagnosticsById[id];
  return 'run' in entry ? entry : entry.create(argument, options);
}
