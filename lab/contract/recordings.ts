import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { runProgram } from '../program/program.ts';
import { type Contract, sortUnique } from './contract.ts';

/** Runs `check` on each recording in a folder, and lists its length, exit code, verdict and causes. */
export async function probeVerdicts(folder: string): Promise<Contract> {
  const verdicts: Record<string, Contract> = {};
  for (const file of readdirSync(folder).sort())
    verdicts[basename(file, '.ndjson.gz')] = await checkRecording(join(folder, file));
  return verdicts;
}

async function checkRecording(file: string): Promise<Contract> {
  const { stdout, stderr, code } = await runProgram(['check', '-o', 'json', '--replay', file]);
  if (stdout === '') throw new Error(`${file} was not read: ${stderr}`);
  const { from, at, verdict, causes } = JSON.parse(stdout);
  return [
    `${from.samples} samples until ${at}`,
    `exit code ${code}`,
    `verdict ${verdict}`,
    ...sortUnique(causes.map(({ cause }: { readonly cause: string }) => `cause ${cause}`)),
  ];
}
