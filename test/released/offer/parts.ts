import { join } from 'node:path';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { commandLine } from './command-line.ts';
import { daemon } from './daemon.ts';
import { exitCodes } from './exit-codes.ts';
import { manifests } from './manifests.ts';
import type { Offered } from './offered.ts';
import { askedOfCluster } from './on-cluster.ts';
import { replayOwnFiles } from './own-files.ts';
import { verdicts } from './recordings.ts';
import { printedForPrograms } from './replays.ts';
import { schemaWords } from './schema-words.ts';
import { screenKeys } from './screen-keys.ts';
import { settings } from './settings.ts';
import { judgedWith } from './thresholds.ts';

/** Where the data of each release lies, in a folder with the name of its commit. */
export const releases = join(import.meta.dirname, '..');

export type Asked = {
  /** The folder of the sources that the program is made of. */
  readonly root: string;
  /** The release whose files are read. */
  readonly release: string;
  readonly cluster: () => LabCluster;
};

/** What others build on, by part, and how the program is asked for it. */
export const parts = {
  'command line': commandLine,
  'exit codes': exitCodes,
  printed: printedForPrograms,
  keys: screenKeys,
  manifests: async ({ root }) => manifests(root),
  schema: async ({ root }) => schemaWords(root),
  settings: ({ cluster }) => settings(cluster().endpoints[0] ?? ''),
  diagnostics: ({ cluster }) => askedOfCluster(cluster()),
  daemon: ({ cluster }) => daemon(cluster()),
  recordings: ({ release }) => verdicts(join(releases, release, 'recordings')),
  thresholds: ({ release }) => judgedWith(join(releases, release, 'config.yaml')),
  'own files': ({ release }) => replayOwnFiles(join(releases, release)),
} as const satisfies Readonly<Record<string, (asked: Asked) => Promise<Offered>>>;

export type Part = keyof typeof parts;

/** Parts for which the program reads files of the release. */
export const readsFiles: readonly Part[] = ['recordings', 'thresholds', 'own files'];
