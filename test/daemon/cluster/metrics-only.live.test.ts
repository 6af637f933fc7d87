import { type ChildProcess, execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { killChild } from '../../../lab/children.ts';
import { type LabHost, type LabHosts, openHosts } from '../../../lab/hosts/hosts.ts';
import { resolveProgramCommand } from '../../../lab/program/program.ts';
import type { DaemonLogLine } from '../../../lab/program/start-daemon.ts';
import { eventually } from '../../../lab/wait.ts';
import { memberHeader } from '../../../src/daemon/http/page.ts';
import { probeIntervalMs } from '../../../src/daemon/peers/peer-liveness.ts';

/**
 * A script that serves a connected member's metrics page on its host's loopback, and logs each request.
 * The member has a leader until the given file exists.
 */
const page = `
  const [, file, id, ...peers] = process.argv;
  const links = peers.map((peer) => 'etcd_network_active_peers{Local="' + id + '",Remote="' + peer + '"} 1');
  const leader = () => 'etcd_server_has_leader ' + (require('node:fs').existsSync(file) ? 0 : 1);
  const text = () => ['etcd_server_id{server_id="' + id + '"} 1', leader(), ...links, ''].join('\\n');
  require('node:http').createServer(({ url }, answer) => {
    console.log(url);
    answer.end(text());
  }).listen(2381, '127.0.0.1');
`;
const ids = ['a1', 'b2', 'c3'];
const name = 'etcdoc.lab';

let lab: LabHosts;
let daemons: ChildProcess[];

beforeAll(async () => {
  lab = await openHosts(3);
  // The config matches the DaemonSet: no endpoints, and the name of a headless Service for the peers.
  const config = join(lab.directory, 'config.yaml');
  const etcd = { endpoints: [], metrics_urls: 'http://127.0.0.1:2381/metrics' };
  writeFileSync(config, JSON.stringify({ etcd, serve: { listen: '0.0.0.0:8080', interval: 1, peers: name } }));
  const names = join(lab.directory, 'hosts');
  writeFileSync(names, lab.hosts.map(({ address }) => `${address} ${name}\n`).join(''));
  const named = 'mount --bind "$1" /etc/hosts && shift && exec "$@"';
  const serve = await resolveProgramCommand('serve', '--config', config);
  daemons = lab.hosts.map((host, index) => {
    const [own = '', ...others] = [...ids.slice(index), ...ids.slice(0, index)];
    host.start('page', process.execPath, ['-e', page, getLeaderlessFile(), own, ...others]);
    return host.start('daemon', 'unshare', ['--mount', 'sh', '-c', named, 'sh', names, ...serve]);
  });
  // A heartbeat is not enough: a daemon can log one before its metrics page is up.
  for (const host of lab.hosts) await eventually(() => reportsMemberId(host), { label: 'a member id on /livez' });
  // A daemon that probed its peers before this point has to probe them again.
  await waitForScrapes(lab.hosts, probeIntervalMs / 1000 + 2);
});
afterAll(() => lab?.stop());

const getLeaderlessFile = () => join(lab.directory, 'leaderless');

async function reportsMemberId({ commandPrefix: [file = '', ...args] }: LabHost): Promise<boolean> {
  const curl = ['curl', '--silent', '--include', '--noproxy', '*', 'http://127.0.0.1:8080/livez'];
  const { stdout } = await promisify(execFile)(file, [...args, ...curl]);
  return stdout.toLowerCase().includes(`${memberHeader}:`);
}

/** Waits until the daemon on each of these hosts has scraped its metrics page `count` more times. */
async function waitForScrapes(hosts: LabHosts['hosts'], count: number): Promise<void> {
  const countScrapes = () => hosts.map((host) => host.output('page').match(/^\/metrics$/gm)?.length ?? 0);
  const before = countScrapes();
  await eventually(() => countScrapes().every((now, index) => now >= (before[index] ?? 0) + count), {
    label: `${count} scrapes`,
  });
}

/** Lists each daemon's alerts about the leader in order, as `raised`, `cleared` and so on. */
const listLeaderAlerts = () =>
  lab.hosts.map((host) => {
    const whole = host.output('daemon').split('\n').slice(0, -1);
    const lines = whole.map((line): DaemonLogLine => JSON.parse(line));
    return lines.filter(({ check }) => check === 'no-leader').map(({ occasion }) => occasion);
  });

test('one metrics-only daemon reports for the cluster, and the next takes over when it dies', async () => {
  writeFileSync(getLeaderlessFile(), '');
  await eventually(() => listLeaderAlerts()[0]?.length === 1, { label: 'no leader' });
  await waitForScrapes(lab.hosts, 2);
  expect(listLeaderAlerts()).toEqual([['raised'], [], []]);

  const [low] = daemons;
  if (low) await killChild(low);
  await eventually(() => listLeaderAlerts()[1]?.length === 1, { label: 'no leader, by the next' });
  await waitForScrapes(lab.hosts.slice(1), 2);
  expect(listLeaderAlerts()).toEqual([['raised'], ['raised'], []]);
});
