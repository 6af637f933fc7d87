import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { runProgram } from '../program/program.ts';
import { type Contract, sortUnique } from './contract.ts';
import { listFieldNames, parseJsonOutput } from './json-fields.ts';

/**
 * Read-only commands that print JSON. MEMBER, LOG and DATA are replaced with a member's name, log and data directory.
 */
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

/** Lists the fields that these commands and `record` write for a live cluster. */
export async function probeDiagnostics(cluster: LabCluster): Promise<Contract> {
  const [member] = cluster.members;
  if (member === undefined) throw new Error('the cluster has no members');
  const { name, logFile, dataDir } = member;
  // Some fields appear only for a Kubernetes object, or for a key with several revisions.
  const object = new TextEncoder().encode('{"kind":"ConfigMap","metadata":{"name":"test"}}');
  for (let times = 0; times < 2; times += 1) await member.api.put('registry/of/this/test', object);
  const connection = ['--endpoints', cluster.endpoints.join(',')];
  const contract: Record<string, Contract> = {};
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
    // A command that prints no JSON contributes no fields.
    if (stdout.startsWith('{')) contract[command] = listFieldNames(parseJsonOutput(stdout));
  }
  const readOutput = async (...args: string[]) => (await runProgram([...args, ...connection])).stdout;
  return {
    ...contract,
    'keys as text': (await readOutput('keys', 'registry/of/this')).trimEnd().split('\n'),
    env: sortUnique((await readOutput('env', '--shell', 'sh')).match(/\bETCDCTL_\w+(?==)/g) ?? []),
    record: await listRecordedFields(connection),
  };
}

async function listRecordedFields(connection: readonly string[]): Promise<Contract> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-released-'));
  try {
    const file = join(directory, 'recording.ndjson');
    const { code, stderr } = await runProgram(['record', file, '--count', '2', '--interval', '0.5', ...connection]);
    if (code !== 0) throw new Error(`nothing was recorded: ${stderr}`);
    // The host fields depend on the machine. The release's own recording covers them.
    return listFieldNames(parseJsonOutput(readFileSync(file, 'utf8'))).filter((field) => !field.includes('.host.'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
