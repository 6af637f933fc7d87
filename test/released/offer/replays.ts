import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../cli/program.ts';
import { hosts } from '../../collector/discovery/hosts.ts';
import { layOut } from '../../collector/discovery/lay-out.ts';
import { fieldsOf, parseJsonOutput } from './json-fields.ts';
import { asSet, inOrder, type Offered } from './offered.ts';

const directory = join(import.meta.dirname, '../../fixtures/recordings');
const recording = (name: string) => join(directory, `${name}.ndjson.gz`);

/** What is printed for other programs: the fields of JSON, the columns, and the first words of the status line. */
export async function printedForPrograms(): Promise<Offered> {
  const all = readdirSync(directory).map((name) => join(directory, name));
  const healthy = recording('healthy-3');
  const [columns = ''] = await linesOf(healthy, 'top', '--batch', '-o', 'csv');
  return {
    'check -o json': await fields(all, 'check', '--can-drain', 'all', '-o', 'json'),
    'top -o ndjson': await fields(all, 'top', '--batch', '-o', 'ndjson'),
    'discover -o json': await foundOnHost(),
    'top -o csv': inOrder(columns.split(',')),
    'top -o line': {
      healthy: await statusLine(healthy),
      'quorum lost': await statusLine(recording('quorum-lost-and-regained')),
    },
  };
}

/** What is told of a host with RKE2, and what else was looked for. */
async function foundOnHost(): Promise<Offered> {
  const host = mkdtempSync(join(tmpdir(), 'etcdoc-host-'));
  const row = hosts.find(({ tree }) => tree === 'rke2');
  if (row === undefined) throw new Error('no host with RKE2');
  await layOut(host, row);
  const { stdout } = await runProgram(['discover', '-o', 'json', '--host-root', host]);
  rmSync(host, { recursive: true });
  const found = JSON.parse(stdout);
  if (found.chosen === null) throw new Error('discover found nothing on a host with RKE2');
  const names = found.candidates.map(({ distribution }: { readonly distribution: string }) => distribution);
  return { fields: fieldsOf([found]), distributions: asSet(names) };
}

/** The fields that a command gives for these recordings; what is printed may be one value or one in each line. */
async function fields(files: readonly string[], ...words: string[]): Promise<Offered> {
  const values: unknown[] = [];
  for (const file of files) values.push(...parseJsonOutput((await linesOf(file, ...words)).join('\n')));
  return fieldsOf(values);
}

/** Who reads the status line by place needs the first words: cluster, voters, quorum, leader and term. */
async function statusLine(file: string): Promise<Offered> {
  const lines = await linesOf(file, 'top', '--batch', '-o', 'line');
  return inOrder((lines[Math.floor(lines.length / 2)] ?? '').split(' ').slice(0, 5));
}

async function linesOf(file: string, ...words: string[]): Promise<readonly string[]> {
  const { stdout, stderr } = await runProgram([...words, '--replay', file]);
  if (stdout === '') throw new Error(`${words.join(' ')} printed nothing: ${stderr}`);
  return stdout.trimEnd().split('\n');
}
