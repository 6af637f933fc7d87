import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dump } from 'js-yaml';
import { runProgram } from '../../cli/program.ts';
import { asSet, type Offered } from './offered.ts';
import { fileForNode } from './run.ts';

/** The variables that the program reads, by command, and the keys that its config file may have. */
export async function settings(endpoint: string): Promise<Offered> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-released-'));
  const config = join(directory, 'config.yaml');
  const variables = (...words: string[]) => variablesRead(config, words);
  try {
    writeFileSync(config, dump({ etcd: { endpoints: [endpoint] } }));
    return {
      variables: {
        check: await variables('check', '--window', '0.5'),
        top: await variables('top', '--batch', '--count', '1', '--interval', '0.5'),
        serve: await variables('serve', '--listen', '127.0.0.1:0'),
      },
      config: await keysUnder(config, []),
    };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Writes every name that is asked of the environment into a file when the program ends. */
const watchNames = `
import { writeFileSync } from 'node:fs';
const [names, real] = [new Set(), process.env];
process.env = new Proxy(real, { get: (env, name) => (typeof name === 'string' && names.add(name), env[name]) });
process.on('exit', () => writeFileSync(real.NAMES_FILE, [...names].join(' ')));
`;

/** What Node.js and packages ask for, and what says where programs and files are. */
const ofOthers =
  /^(?:BUF_|JEST_|NODE_(?!NAME$)|UNDICI_|WATCH_|FORCE_COLOR$|PATH$|HOME$|XDG_|TERM|COLORTERM$|LANG$|LC_)/;

/** The names of the variables that a command asks for; the daemon is ended when it has said that it runs. */
async function variablesRead(config: string, words: readonly string[]): Promise<readonly string[]> {
  const names = `${config}.names`;
  const watch = `data:text/javascript,${encodeURIComponent(watchNames)}`;
  const args = ['--import', watch, await fileForNode(), ...words, '--config', config];
  const child = spawn(process.execPath, args, {
    env: { PATH: process.env.PATH, HOME: '/nonexistent', NAMES_FILE: names },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  child.stdout.on('data', () => words[0] === 'serve' && child.kill());
  await new Promise((resolve) => child.on('close', resolve));
  return asSet(
    readFileSync(names, 'utf8')
      .split(' ')
      .filter((name) => name !== 'NAMES_FILE' && !ofOthers.test(name)),
  );
}

/** Keys of the config file that are mappings themselves; of those with a mapping for each metric or check, one stands for all. */
const mappings = ['etcd', 'thresholds', 'serve', 'observability', 'logging', 'view'];
const mappingsInside: Readonly<Record<string, readonly string[]>> = {
  thresholds: ['metrics', 'checks'],
  serve: ['alertmanager', 'webhook', 'kubernetes_events'],
  view: ['panes', 'columns'],
};

/** The keys that the program names when it is given one that it does not know. */
async function keysUnder(config: string, path: readonly string[]): Promise<Offered> {
  const unknown = path.reduceRight<unknown>((inner, name) => ({ [name]: inner }), { 'no-such-key': 1 });
  writeFileSync(config, dump(unknown));
  const { stderr } = await runProgram(['check', '--config', config]);
  const [, known] = /(?:known|valid values) are (.*?)(?: \(see .*)?$/m.exec(stderr) ?? [];
  if (known === undefined) throw new Error(`no keys are named for ${path.join('.')}: ${stderr}`);
  const inside = path.length === 0 ? mappings : path.length === 1 ? (mappingsInside[path[0] ?? ''] ?? []) : [];
  const keys = known.split(', ');
  const groups = keys.filter((key) => inside.includes(key));
  const found: Record<string, Offered> = { keys: keys.filter((key) => !groups.includes(key)) };
  for (const group of groups) found[group] = await keysUnder(config, [...path, group]);
  return found;
}
