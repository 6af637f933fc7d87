import { join } from 'node:path';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { probeCommandLine } from './command-line.ts';
import type { Contract } from './contract.ts';
import { probeDaemon } from './daemon.ts';
import { probeExitCodes } from './exit-codes.ts';
import { probeManifests } from './manifests.ts';
import { probeDiagnostics } from './on-cluster.ts';
import { replayOwnFiles } from './own-files.ts';
import { probeVerdicts } from './recordings.ts';
import { probeMachineOutput } from './replays.ts';
import { probeSchemas } from './schema-words.ts';
import { probeScreenKeys } from './screen-keys.ts';
import { probeSettings } from './settings.ts';
import { probeThresholds } from './thresholds.ts';

const root = join(import.meta.dirname, '../..');

export type ProbeContext = {
  /** The folder of the release's record. */
  readonly folder: string;
  readonly cluster: () => LabCluster;
};

/** The probe for each part of the contract. The names are the keys of contract.json. */
export const probes = {
  'command line': probeCommandLine,
  'exit codes': probeExitCodes,
  printed: probeMachineOutput,
  keys: probeScreenKeys,
  manifests: async () => probeManifests(root),
  schema: async () => probeSchemas(root),
  settings: ({ cluster }) => probeSettings(cluster().endpoints[0] ?? ''),
  diagnostics: ({ cluster }) => probeDiagnostics(cluster()),
  daemon: ({ cluster }) => probeDaemon(cluster()),
  recordings: ({ folder }) => probeVerdicts(join(folder, 'recordings')),
  thresholds: ({ folder }) => probeThresholds(join(folder, 'config.yaml')),
  'own files': ({ folder }) => replayOwnFiles(folder),
} as const satisfies Readonly<Record<string, (context: ProbeContext) => Promise<Contract>>>;

export type Part = keyof typeof probes;

/** Parts that run the program on a release's files, and so are probed once for each release. */
export const partsWithOwnInput: readonly Part[] = ['recordings', 'thresholds', 'own files'];
