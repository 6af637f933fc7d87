import type { DiagnosticId } from '../../model/basics/diagnostic.ts';

/** ★ The letter that runs each diagnostic after `D`. None of them is a key that moves the cursor, copies or quits. */
const letters: Readonly<Record<Exclude<DiagnosticId, 'object'>, string>> = {
  health: 'h',
  writers: 'w',
  keyspace: 's',
  logs: 'l',
  clients: 'c',
  disk: 'd',
  backup: 'b',
  fsync: 'f',
  perf: 'p',
  network: 'n',
  hashkv: 'v',
  'defrag-plan': 'r',
};

export const diagnosticLetters: ReadonlyMap<string, string> = new Map(Object.entries(letters));
