import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { resolveProgramCommand } from '../../lab/program/program.ts';
import { skipUnless } from '../skips.ts';

/** A link on which no other host answers ARP, and a network that the routing table rejects. */
const setUpNetwork = [
  'ip link set lo up',
  'ip link add name near type veth peer name far',
  'ip address add 10.9.0.1/24 dev near',
  'ip link set near up',
  'ip link set far up',
  'ip route add unreachable 10.8.0.0/24',
].join(' && ');

const hasNamespaces = spawnSync('unshare', ['--net', 'sh', '-c', setUpNetwork]).status === 0;

test(
  'a host that is off is reported as unreachable, not as a closed port',
  skipUnless(hasNamespaces, 'it needs a network namespace'),
  async () => {
    const endpoints = ['http://10.9.0.2:2379', 'http://10.8.0.2:2379', 'http://127.0.0.1:2379'];
    const flags = ['--quick', '-o', 'json', '--dial-timeout', '20s', '--endpoints', endpoints.join()];
    const script = `${setUpNetwork} && exec "$@"`;
    const command = ['--net', 'sh', '-c', script, 'sh', ...(await resolveProgramCommand('check', ...flags))];
    const { stdout } = spawnSync('unshare', command, { env: { PATH: process.env.PATH }, encoding: 'utf8' });
    expect(JSON.parse(stdout).endpoints).toEqual([
      { endpoint: endpoints[0], error: expect.stringContaining('EHOSTUNREACH') },
      { endpoint: endpoints[1], error: expect.stringContaining('EHOSTUNREACH') },
      { endpoint: endpoints[2], error: expect.stringContaining('connection refused') },
    ]);
  },
);
