import { execFile } from 'node:child_process';
import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { digestRecording } from './decisions.ts';

const usage = `usage: npm run outputs -- DIR [--program FILE | --digest] [RECORDING...]
Replays each recording (default: all in test/), and writes into DIR what the model of this checkout decides at each
sample, and what each command prints. Do it before and after a change, and compare: diff -r BEFORE AFTER
FILE is an executable or a Node.js bundle (default: dist/etcdoc.js). --digest skips the commands.`;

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

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { program: { type: 'string' }, digest: { type: 'boolean' } },
});
const [directory, ...requested] = positionals;
if (directory === undefined) {
  console.error(usage);
  process.exit(2);
}
const program = resolve(values.program ?? 'dist/etcdoc.js');
if (!values.digest && !existsSync(program)) {
  console.error(`${program} does not exist: build it first`);
  process.exit(2);
}
const [launcher, ...launcherArgs] = /\.[cm]?js$/.test(program) ? [process.execPath, program] : [program];
const recordings = requested.length > 0 ? requested : globSync('test/{fixtures,released}/**/*.ndjson*').sort();
for (const recording of recordings) {
  const { decisions, texts } = await digestRecording(recording);
  writeOutput(directory, recording, 'decisions.tsv', decisions);
  writeOutput(directory, recording, 'texts.tsv', texts);
}
const runs = values.digest ? [] : recordings.flatMap((recording) => commands.map((args) => ({ recording, args })));
await Promise.all([runCommands(directory), runCommands(directory)]);

/** A worker that takes runs from the shared queue until it is empty. */
async function runCommands(outDir: string): Promise<void> {
  for (let run = runs.shift(); run !== undefined; run = runs.shift()) {
    const { recording, args } = run;
    writeOutput(
      outDir,
      recording,
      args.join('').replaceAll('-', '_'),
      await captureOutput([...args, '--replay', recording]),
    );
  }
}

/** Recordings in different folders share names, so the folder of an output has the whole path. */
function writeOutput(outDir: string, recording: string, name: string, text: string): void {
  const folder = recording.replace(/^test\/|^[./]+|\.ndjson.*$/g, '').replaceAll('/', '_');
  const file = join(outDir, folder, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** Returns a command's stdout, stderr and exit code, with etcdoc's version number removed. */
function captureOutput(args: readonly string[]): Promise<string> {
  return new Promise((done) => {
    execFile(launcher, [...launcherArgs, ...args], { maxBuffer: 2 ** 29 }, (error, stdout, stderr) => {
      done(
        `${stdout}${stderr}exit code ${error?.code ?? 0}\n`.replaceAll(
          /\b(etcdoc(?:": ")?) ?\d+\.\d+\.\d+(?:\+dev\.\w+)?/g,
          '$1',
        ),
      );
    });
  });
}
