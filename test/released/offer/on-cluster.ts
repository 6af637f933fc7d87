import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../cli/program.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { fieldNamesOf, parseJsonOutput } from './json-fields.ts';
import { asSet, type Offered } from './offered.ts';

/** Commands that print JSON of a cluster, a member or its files; none of them changes anything. MEMBER, LOG and DATA stand for one member's. */
const commands = [
  'diagnose health',
  'diagnose hashkv',
  'diagnose network',
  'diagnose defrag-plan',
  'diagnose keyspace',
  'diagnose object registry/of/this/test',
  'diagnose logs --log-file LOG',
  'diagnose backup --backups DATA --data-dir DATA',
  'defrag --cluster --dry-run',
  'compact --dry-run',
  'move-leader --dry-run',
  'drain-ready MEMBER --dry-run',
  'snapshot DATA.db --dry-run',
  'inspect DATA',
  'diagnose writers --data-dir DATA --window 1',
  'diagnose clients --log-file LOG',
  'rescue nospace --dry-run',
  'disarm --dry-run',
  'keys',
  'keys --long',
  'keys --long --file DATA',
  'keys --file DATA --buckets',
  'keys --file DATA --bucket members',
  'entries DATA --prefix registry/of/this',
];

/** The fields of what is asked of a cluster, and of a recording of it. */
export async function askedOfCluster(cluster: LabCluster): Promise<Offered> {
  const [member] = cluster.members;
  if (member === undefined) throw new Error('the cluster has members');
  const { name, logFile, dataDir } = member;
  // An object, and a key that was changed, for what is told of these alone.
  const object = new TextEncoder().encode('{"kind":"ConfigMap","metadata":{"name":"test"}}');
  for (let times = 0; times < 2; times += 1) await member.api.put('registry/of/this/test', object);
  const connection = ['--endpoints', cluster.endpoints.join(',')];
  const offered: Record<string, Offered> = {};
  for (const command of commands) {
    const words = command.replace('MEMBER', name).replace('LOG', logFile).replaceAll('DATA', dataDir).split(' ');
    const readsFilesOnly = /^(inspect|entries) | --file /.test(command);
    const run = async () => (await runProgram([...words, '-o', 'json', ...(readsFilesOnly ? [] : connection)])).stdout;
    let stdout = await run();
    // The last write has the field `pending`, unless a slow follower received it together with its commit.
    for (
      let retries = 0;
      retries < 10 && command.startsWith('entries') && !stdout.includes('"pending"');
      retries += 1
    ) {
      await member.api.put('registry/of/this/test', object);
      stdout = await run();
    }
    // A release without this command offers nothing here.
    if (stdout.startsWith('{')) offered[command] = fieldNamesOf(parseJsonOutput(stdout));
  }
  const printed = async (...args: string[]) => (await runProgram([...args, ...connection])).stdout;
  return {
    ...offered,
    'keys as text': (await printed('keys', 'registry/of/this')).trimEnd().split('\n'),
    env: asSet((await printed('env', '--shell', 'sh')).match(/\bETCDCTL_\w+(?==)/g) ?? []),
    record: await recordingOf(connection),
  };
}

async function recordingOf(connection: readonly string[]): Promise<Offered> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-released-'));
  try {
    const file = join(directory, 'recording.ndjson');
    const { code, stderr } = await runProgram(['record', file, '--count', '2', '--interval', '0.5', ...connection]);
    if (code !== 0) throw new Error(`nothing was recorded: ${stderr}`);
    // The host fields depend on the machine. The release's own recording covers them.
    return fieldNamesOf(parseJsonOutput(readFileSync(file, 'utf8'))).filter((field) => !field.includes('.host.'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
