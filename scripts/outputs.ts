import { execFile } from 'node:child_process';
import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';

const usage = `usage: npm run outputs -- DIR [--program FILE] [RECORDING...]
Writes what each command prints of each recording into DIR. Do it before and after a change, and compare: diff -r BEFORE AFTER
FILE is an executable or a Node.js bundle (default: dist/etcdoc.js).`;

/** ★ What is run on a recording. */
const commands: readonly (readonly string[])[] = [
  ['check'],
  ['check', '-v'],
  ['check', '-o', 'json'],
  ['check', '--can-drain', 'all'],
  ['top', '-b'],
  ['top', '-b', '-o', 'line'],
  ['top', '-b', '-o', 'ndjson'],
  ['top', '-b', '-o', 'csv'],
];

const { values, positionals } = parseArgs({ allowPositionals: true, options: { program: { type: 'string' } } });
const [directory, ...given] = positionals;
if (directory === undefined) {
  console.error(usage);
  process.exit(2);
}
const program = resolve(values.program ?? 'dist/etcdoc.js');
if (!existsSync(program)) {
  console.error(`${program} does not exist: build it first`);
  process.exit(2);
}
const [launcher, ...launcherArgs] = /\.[cm]?js$/.test(program) ? [process.execPath, program] : [program];
const recordings = given.length > 0 ? given : globSync('test/fixtures/{recordings,incidents,troubles}/*.ndjson.gz');
const runs = recordings.flatMap((recording) => commands.map((words) => ({ recording, words })));
await Promise.all([writeOutputs(directory), writeOutputs(directory)]);

/** Takes one run after the other until none is left. */
async function writeOutputs(to: string): Promise<void> {
  for (let run = runs.shift(); run !== undefined; run = runs.shift()) {
    const { recording, words } = run;
    const file = join(to, basename(recording, '.ndjson.gz'), words.join('').replaceAll('-', '_'));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, await printed([...words, '--replay', recording]));
  }
}

/** All that a command prints, and its exit code, without the version. */
function printed(words: readonly string[]): Promise<string> {
  return new Promise((done) => {
    execFile(launcher, [...launcherArgs, ...words], { maxBuffer: 2 ** 29 }, (error, stdout, stderr) => {
      done(
        `${stdout}${stderr}exit code ${error?.code ?? 0}\n`.replaceAll(
          /\b(etcdoc(?:": ")?) ?\d+\.\d+\.\d+(?:\+dev\.\w+)?/g,
          '$1',
        ),
      );
    });
  });
}
