import { expect, test } from 'vitest';
import { makeMember, makePage } from '../../lab/samples/samples.ts';
import { createStartFlags, parseStartFlags } from '../../src/collector/poll/start-flags.ts';
import type { MemberSample } from '../../src/model/sample/sample.ts';

const buildVarsPage = (...flags: readonly string[]) => JSON.stringify({ cmdline: ['etcd', ...flags], memstats: {} });
const advertiseFlag = '--advertise-client-urls=https://a:2379';

test('extracts only the numeric and boolean flags from a command line', () => {
  const flags = [
    advertiseFlag,
    '--heartbeat-interval',
    '250',
    '-election-timeout=2500',
    '--force-new-cluster',
    '--discovery-password=1234',
  ];
  expect(parseStartFlags(buildVarsPage(...flags))).toEqual({
    heartbeatMs: 250,
    electionMs: 2500,
    forcesNewCluster: true,
    hasExperimental: false,
    tuning: ['heartbeat-interval=250', 'election-timeout=2500'],
  });
  expect(parseStartFlags(buildVarsPage(advertiseFlag, '--force-new-cluster=false', '--election-timeout=soon'))).toEqual(
    {
      hasExperimental: false,
      tuning: [],
    },
  );
  expect(
    parseStartFlags(buildVarsPage(advertiseFlag, '--experimental-distributed-tracing-address=a:1'))?.hasExperimental,
  ).toBe(true);
});

test.each([
  buildVarsPage(),
  buildVarsPage(advertiseFlag, '--config-file=/etc/etcd.yaml'),
  buildVarsPage('server', '--cluster-init'),
  '<html>',
  'null',
  '{"cmdline":7}',
])('extracts no flags from %s', (page) => expect(parseStartFlags(page)).toBeUndefined());

function buildMember(name: string, connectedMono: number, endpoint = `https://${name}:2379`): MemberSample {
  const sample = makeMember(name, { page: makePage(0), status: { connectedMono } }, 0);
  return { ...sample, endpoint, metrics: sample.metrics && { ...sample.metrics, from: `${endpoint}/metrics` } };
}

test('fetches /debug/vars once per connection, and never from a shared address', async () => {
  const asked: string[] = [];
  const withFlags = createStartFlags(async (url) =>
    buildVarsPage(advertiseFlag, `--heartbeat-interval=${asked.push(url)}`),
  );
  const heartbeat = async (connectedMono: number) =>
    withFlags([
      buildMember('a', connectedMono),
      buildMember('b', 1, 'https://all:2379'),
      buildMember('c', 1, 'https://all:2379'),
    ])[0]?.flags?.heartbeatMs;
  const observed = [];
  for (const connectedMono of [1, 1, 1, 2, 2]) observed.push(await heartbeat(connectedMono));
  expect(observed).toEqual([undefined, 1, 1, undefined, 2]);
  expect(asked).toEqual(['https://a:2379/debug/vars', 'https://a:2379/debug/vars']);
});
