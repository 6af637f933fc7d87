import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dump } from 'js-yaml';
import { runProgram } from '../program/program.ts';
import { type Contract, sortUnique } from './contract.ts';
import { resolveNodeBundle } from './run.ts';

/** Lists the environment variables that each command reads, and the valid keys of the config file. */
export async function probeSettings(endpoint: string): Promise<Contract> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-released-'));
  const config = join(directory, 'config.yaml');
  const variables = (...words: string[]) => listVariablesRead(config, words);
  try {
    writeFileSync(config, dump({ etcd: { endpoints: [endpoint] } }));
    return {
      variables: {
        check: await variables('check', '--window', '0.5'),
        top: await variables('top', '--batch', '--count', '1', '--interval', '0.5'),
        serve: await variables('serve', '--listen', '127.0.0.1:0'),
      },
      config: await listConfigKeys(config, []),
    };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** A preloaded module that traces reads of `process.env` and writes the names to a file on exit. */
const traceVariables = `
import { writeFileSync } from 'node:fs';
const [names, real] = [new Set(), process.env];
process.env = new Proxy(real, { get: (env, name) => (typeof name === 'string' && names.add(name), env[name]) });
process.on('exit', () => writeFileSync(real.NAMES_FILE, [...names].join(' ')));
`;

/** Variables that Node.js and dependencies read, and standard ones such as PATH and LANG. */
const foreignVariables =
  /^(?:BUF_|JEST_|NODE_(?!NAME$)|UNDICI_|WATCH_|FORCE_COLOR$|PATH$|HOME$|XDG_|TERM|COLORTERM$|LANG$|LC_)/;

/** Runs a command and lists the variables that it reads. The daemon is stopped after its first log line. */
async function listVariablesRead(config: string, words: readonly string[]): Promise<readonly string[]> {
  const names = `${config}.names`;
  const watch = `data:text/javascript,${encodeURIComponent(traceVariables)}`;
  const args = ['--import', watch, await resolveNodeBundle(), ...words, '--config', config];
  const child = spawn(process.execPath, args, {
    env: { PATH: process.env.PATH, HOME: '/nonexistent', NAMES_FILE: names },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  child.stdout.on('data', () => words[0] === 'serve' && child.kill());
  await new Promise((resolve) => child.on('close', resolve));
  return sortUnique(
    readFileSync(names, 'utf8')
      .split(' ')
      .filter((name) => name !== 'NAMES_FILE' && !foreignVariables.test(name)),
  );
}

/** Sections of the config file whose keys are listed too. The settings of each metric or check are not listed. */
const sections = ['etcd', 'thresholds', 'serve', 'observability', 'logging', 'view'];
const nestedSections: Readonly<Record<string, readonly string[]>> = {
  thresholds: ['metrics', 'checks'],
  serve: ['alertmanager', 'webhook', 'kubernetes_events'],
  view: ['panes', 'columns'],
};

/** Lists the valid keys under `path`, which the program prints in its error about an unknown key. */
async function listConfigKeys(config: string, path: readonly string[]): Promise<Contract> {
  const unknown = path.reduceRight<unknown>((inner, name) => ({ [name]: inner }), { 'no-such-key': 1 });
  writeFileSync(config, dump(unknown));
  const { stderr } = await runProgram(['check', '--config', config]);
  const [, known] = /(?:known|valid values) are (.*?)(?: \(see .*)?$/m.exec(stderr) ?? [];
  if (known === undefined) throw new Error(`no keys are named for ${path.join('.')}: ${stderr}`);
  const inside = path.length === 0 ? sections : (nestedSections[path.join('.')] ?? []);
  const keys = known.split(', ');
  const groups = keys.filter((key) => inside.includes(key));
  const found: Record<string, Contract> = { keys: keys.filter((key) => !groups.includes(key)) };
  for (const group of groups) found[group] = await listConfigKeys(config, [...path, group]);
  return found;
}
