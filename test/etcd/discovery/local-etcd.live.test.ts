import { expect, onTestFinished, test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { startTcpProxy } from '../../../lab/inject/forward.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { openTop } from '../../terminal/cluster/top.ts';
import { setUpTwoEtcds } from './two-etcds.ts';

const etcds = setUpTwoEtcds();

/** Overrides the empty host root that other tests use. */
const env = { ETCDOC_HOST_ROOT: '/' };

type Result = { readonly id: string; readonly summary: string; readonly notes: readonly string[] };

async function diagnose(endpoint: string, ids: readonly string[], ...flags: readonly string[]): Promise<Result[]> {
  const { stdout } = await runProgram(['diagnose', ...ids, '-o', 'json', '--endpoints', endpoint, ...flags], { env });
  return (JSON.parse(stdout) as { results: Result[] }).results;
}

test.each(['plain', 'apart'] as const)('inspects the queried one of two local etcd instances: %s', async (which) => {
  const { member } = etcds()[which];
  const [logs, clients, backup] = await diagnose(member.clientUrl, ['logs', 'clients', 'backup']);
  for (const one of [logs, clients]) expect(one?.notes.join('\n')).toContain(`Read: ${member.logFile}: `);
  expect(backup?.notes.join('\n')).toContain(`, ${member.dataDir}.`);
});

test('shows writers from a separate WAL directory given only the endpoint', async () => {
  const { apart } = etcds();
  const load = startLoad(apart.cluster, { putsPerSecond: 20, seconds: 60 });
  onTestFinished(async () => void (await load.stop()));
  const top = await openTop(apart.cluster, ['--host-root', '/']);
  onTestFinished(top.stop);
  top.send('W');
  await top.waitForText(/writers +[\d.]+\/s, /, /etcd's log, last \d+m/);
  top.send('E');
  await top.waitForText(/^etcd's log on \S+ +since [\d:]+, live/m, /^[\d: ]+ info +\S/m);
});

test('behind a proxy selects the instance whose WAL matches the responding cluster', async () => {
  const { apart } = etcds();
  const proxy = await startTcpProxy(apart.member.clientUrl);
  onTestFinished(() => proxy.close());
  const [logs] = await diagnose(proxy.url, ['logs'], '--no-expand');
  expect(logs?.notes.join('\n')).toContain(`Read: ${apart.member.logFile}: `);
});

test('never writes next to the data of a cluster other than the responding one', async () => {
  const { apart, plain } = etcds();
  const [fsync] = await diagnose(plain.member.clientUrl, ['fsync'], '--yes', '--data-dir', apart.member.dataDir);
  expect(fsync?.summary).toMatch(/ holds the data of another cluster \(\w+\), not of the queried one \(\w+\)/);
});
