import { type DiagnosticEntry, type DiagnosticId, diagnosticIds } from '../model/basics/diagnostic.ts';
import { backup } from './backup/backup.ts';
import { clients } from './clients.ts';
import { defragPlan } from './defrag-plan.ts';
import type { ArgumentOptions, Diagnostic, DiagnosticWithArgument } from './diagnostic.ts';
import { disk } from './disk.ts';
import { fsync } from './fsync/fsync.ts';
import { hashKv } from './hashkv.ts';
import { health } from './health.ts';
import { keyspace } from './keyspace/keyspace.ts';
import { logs } from './logs.ts';
import { network } from './network.ts';
import { object } from './object/object.ts';
import { perf } from './perf/perf.ts';
import { writers } from './writers.ts';

const diagnosticsById: Readonly<Record<DiagnosticId, Diagnostic | DiagnosticWithArgument>> = {
  health,
  hashkv: hashKv,
  network,
  'defrag-plan': defragPlan,
  writers,
  keyspace,
  object,
  logs,
  clients,
  disk,
  fsync,
  perf,
  backup,
};

/** In display order. */
export const diagnosticEntries: readonly DiagnosticEntry[] = diagnosticIds.map((id) => diagnosticsById[id]);

/** The diagnostics that take no argument. */
export const diagnostics: readonly Diagnostic[] = diagnosticIds.flatMap((id) => {
  const entry = diagnosticsById[id];
  return 'run' in entry ? [entry] : [];
});

export type WantedDiagnostic = { readonly id: DiagnosticId; readonly argument?: string | undefined };

export function diagnosticFor({ id, argument = '' }: WantedDiagnostic, options: ArgumentOptions): Diagnostic {
  const entry = diagnosticsById[id];
  return 'run' in entry ? entry : entry.of(argument, options);
}
