import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hosts } from '../hosts/host-trees.ts';
import { writeHost } from '../hosts/write-host.ts';
import { runProgram } from '../program/program.ts';
import { type Contract, numberByPosition, sortUnique } from './contract.ts';
import { listFields, parseJsonOutput } from './json-fields.ts';

const directory = join(import.meta.dirname, '../../test/fixtures/recordings/basics');
const locateRecording = (name: string) => join(directory, `${name}.ndjson.gz`);
/** `diagnosis.others` has entries only during two problems at once. */
const twoProblems = join(directory, '../faults/fragmentation.ndjson.gz');

/** Lists the machine-readable output: JSON fields, CSV columns and the first words of the status line. */
export async function probeMachineOutput(): Promise<Contract> {
  const all = readdirSync(directory).map((name) => join(directory, name));
  const healthy = locateRecording('healthy-3');
  const [columns = ''] = await replayToLines(healthy, 'top', '--batch', '-o', 'csv');
  return {
    'check -o json': await listOutputFields(all, 'check', '--can-drain', 'all', '-o', 'json'),
    'top -o ndjson': await listOutputFields([...all, twoProblems], 'top', '--batch', '-o', 'ndjson'),
    'discover -o json': await probeDiscovery(),
    'top -o csv': sortUnique(columns.split(',')),
    'top -o line': {
      healthy: await probeStatusLine(healthy),
      'quorum lost': await probeStatusLine(locateRecording('quorum-lost-and-regained')),
    },
  };
}

/** Runs `discover` on an RKE2 host tree, and lists its fields and the distributions that it looks for. */
async function probeDiscovery(): Promise<Contract> {
  const host = mkdtempSync(join(tmpdir(), 'etcdoc-host-'));
  const row = hosts.find(({ tree }) => tree === 'rke2');
  if (row === undefined) throw new Error('no host with RKE2');
  await writeHost(host, row);
  const { stdout } = await runProgram(['discover', '-o', 'json', '--host-root', host]);
  rmSync(host, { recursive: true });
  const found = JSON.parse(stdout);
  if (found.chosen === null) throw new Error('discover found nothing on a host with RKE2');
  const names = found.candidates.map(({ distribution }: { readonly distribution: string }) => distribution);
  return { fields: listFields([found]), distributions: sortUnique(names) };
}

/** Lists the JSON fields that a command prints for these recordings. */
async function listOutputFields(files: readonly string[], ...words: string[]): Promise<Contract> {
  const values: unknown[] = [];
  for (const file of files) values.push(...parseJsonOutput((await replayToLines(file, ...words)).join('\n')));
  return listFields(values);
}

/** Returns the words of the status line that scripts read by position: cluster, voters, quorum, leader and term. */
async function probeStatusLine(file: string): Promise<Contract> {
  const lines = await replayToLines(file, 'top', '--batch', '-o', 'line');
  return numberByPosition((lines[Math.floor(lines.length / 2)] ?? '').split(' ').slice(0, 5));
}

async function replayToLines(file: string, ...words: string[]): Promise<readonly string[]> {
  const { stdout, stderr } = await runProgram([...words, '--replay', file]);
  if (stdout === '') throw new Error(`${words.join(' ')} printed nothing: ${stderr}`);
  return stdout.trimEnd().split('\n');
}
