import { join } from 'node:path';
import { runProgram } from '../program/program.ts';
import type { Contract } from './contract.ts';

const replay = (name: string, folder = 'fixtures/recordings/basics') => [
  '--replay',
  join(import.meta.dirname, '../../test', folder, `${name}.ndjson.gz`),
];
const fixture = (path: string) => join(import.meta.dirname, '../../test/fixtures', path);
const withLearner = replay('learner-catching-up', 'released/0.1.0+bc3dece/recordings');
/** Two of three members are down at this time. */
const quorumLost = [...replay('quorum-lost-and-regained'), '--at', '2026-11-21T04:19:34Z'];
/** Nothing listens on this port. */
const unreachable = ['--endpoints', 'http://127.0.0.1:1', '--dial-timeout', '200ms'];

/** The arguments of each case. The names are in the records, so they cannot be reworded. */
const commands: Readonly<Record<string, readonly string[]>> = {
  'check, healthy': ['check', ...replay('healthy-3')],
  'check, degraded': ['check', ...replay('slow-disk')],
  'check --fail-on warning, degraded': ['check', '--fail-on', 'warning', ...replay('slow-disk')],
  'check, quorum lost': ['check', ...quorumLost],
  'check, nobody answers': ['check', '--window', '0.5', ...unreachable],
  'check, unknown flag': ['check', '--no-such-flag'],
  'check, no config file': ['check', '--config', '/no/such/file'],
  'check, no recording': ['check', '--replay', '/no/such/file'],
  'check --can-drain, yes': ['check', '--can-drain', 'late', ...withLearner],
  'check --can-drain, just started': ['check', '--can-drain', 'cp-2', ...replay('healthy-3')],
  'check --can-drain, quorum lost': ['check', '--can-drain', 'cp-2', ...quorumLost],
  'check --can-drain, no such member': ['check', '--can-drain', 'cp-9', ...replay('healthy-3')],
  'top --batch, healthy': ['top', '--batch', ...replay('healthy-3')],
  'top --batch, nobody answers': ['top', '--batch', '--count', '1', '--interval', '0.5', ...unreachable],
  'top -o line, nobody answers': ['top', '--batch', '--count', '1', '--interval', '0.5', '-o', 'line', ...unreachable],
  'diagnose, no such diagnostic': ['diagnose', 'no-such-diagnostic'],
  'diagnose health, nobody answers': ['diagnose', 'health', ...unreachable],
  'serve, unknown flag': ['serve', '--no-such-flag'],
  'record, no folder': ['record', '/no/such/folder/file', ...unreachable],
  'no such command': ['no-such-command'],
  help: ['--help'],
  version: ['--version'],
  '--once, quorum lost': ['--once', ...quorumLost],
  '--once, nobody answers': ['--once', '--window', '0.5', ...unreachable],
  'check --no-nodes, nobody answers': ['check', '--no-nodes', '--window', '0.5', ...unreachable],
  'check --can-drain --wait, nobody answers': [
    'check',
    '--can-drain',
    'all',
    '--wait',
    '1s',
    '-w',
    '0.5',
    ...unreachable,
  ],
  'serve, bad --boot-wait': ['serve', '--boot-wait', 'soon'],
  'report, no recording': ['report', '/no/such/file'],
  'report, no sample in that time': [
    'report',
    fixture('recordings/basics/healthy-3.ndjson.gz'),
    '--to',
    '2020-01-01T00:00:00Z',
  ],
  'keys, nobody answers': ['keys', ...unreachable],
  'keys, no file': ['keys', '--file', '/no/such/file'],
  'entries, no WAL': ['entries', '/no/such/folder'],
  'inspect, not a snapshot': ['inspect', fixture('kubernetes/objects/lease-cp-1.pb')],
  'defrag, nobody answers': ['defrag', '--dry-run', ...unreachable],
  'disarm, nobody answers': ['disarm', '--dry-run', ...unreachable],
};

/** Runs each case and lists its exit code. */
export async function probeExitCodes(): Promise<Contract> {
  return Promise.all(
    Object.entries(commands).map(async ([what, words]) => `${what}: ${(await runProgram(words)).code}`),
  );
}
