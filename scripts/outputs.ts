import { execFile } from 'node:child_process';
import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';

const usage = `usage: npm run outputs -- DIR [--program FILE] [RECORDING...]
Writes what each command prints of each recording into DIR. Do it before and after a change, and compare: diff -r BEFORE AFTER
FILE is an executable or a Node.js bundle (default: dist/etcdoc.js).`;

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
const [directory, ...requested] = positionals;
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
const recordings =
  requested.length > 0 ? requested : globSync('test/fixtures/{recordings,incidents,troubles}/*.ndjson.gz');
const runs = recordings.flatMap((recording) => commands.map((args) => ({ recording, args })));
await Promise.all([writeOutputs(directory), writeOutputs(directory)]);

/** A worker that takes runs from the shared queue until it is empty. */
async function writeOutputs(outDir: string): Promise<void> {
  for (let run = runs.shift(); run !== undefined; run = runs.shift()) {
    const { recording, args } = run;
    const file = join(outDir, basename(recording, '.ndjson.gz'), args.join('').replaceAll('-', '_'));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, await captureOutput([...args, '--replay', recording]));
  }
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
