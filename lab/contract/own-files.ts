import { join } from 'node:path';
import { runProgram } from '../program/program.ts';
import { type Contract, sortUnique } from './contract.ts';
import { listFields, parseJsonOutput } from './json-fields.ts';

/** Returns the paths of the files that a release wrote (scripts/release/user-files.ts). */
export const locateOwnFiles = (releaseFolder: string) => ({
  recording: join(releaseFolder, 'recordings/node-reboot.ndjson.gz'),
  config: join(releaseFolder, 'saved-config.yaml'),
  bundle: join(releaseFolder, 'bundle.tar.gz'),
  baseline: join(releaseFolder, 'keyspace.json'),
});

/** Replays a release's recording with its config file, and lists the JSON fields, CSV columns and exit codes. */
export async function replayOwnFiles(releaseFolder: string): Promise<Contract> {
  const { recording, config } = locateOwnFiles(releaseFolder);
  const replay = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await runProgram([...args, '--replay', recording, '--config', config]);
    if (stdout === '') throw new Error(`${args.join(' ')} printed nothing: ${stderr}`);
    return stdout.trimEnd();
  };
  const check = JSON.parse(await replay('check', '--can-drain', 'all', '-o', 'json'));
  const frames = parseJsonOutput(await replay('top', '--batch', '-o', 'ndjson'));
  const [header = ''] = (await replay('top', '--batch', '-o', 'csv')).split('\n');
  const reports = ['text', 'md', 'html'].map(async (format) => {
    const { code, stdout } = await runProgram(['report', recording, '-o', format, '--config', config]);
    return `${format}: exit code ${code}${/^<!doctype html>/i.test(stdout) ? ', an HTML document' : ''}`;
  });
  return {
    'check -o json': listFields([check]),
    'findings of custom limits': sortUnique(
      check.findings.map(({ check: id }: { check: string }) => id).filter((id: string) => id.startsWith('limit-')),
    ),
    'top -o ndjson': listFields(frames),
    'top -o csv': sortUnique(header.split(',')),
    report: await Promise.all(reports),
  };
}
