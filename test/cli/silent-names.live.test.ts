import { spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { encodeMessage } from '../../lab/clients/protobuf.ts';
import { startFakeGrpc } from '../../lab/fakes/hostile-grpc.ts';
import { resolveProgramCommand } from '../../lab/program/program.ts';
import { skipUnless } from '../skips.ts';

/** The address is unique to this process, because a name server always uses port 53. */
const nameServer = `127.53.${(process.pid >> 8) & 255}.${(process.pid & 127) + 1}`;
/** Containers often cannot mount. In that case only the unit tests of the lookup cover this. */
const canMount = spawnSync('unshare', ['--mount', 'mount', '--bind', '/etc/hosts', '/etc/hosts']).status === 0;

test(
  'hanging DNS lookups neither hide a healthy localhost nor delay exit',
  skipUnless(canMount, 'it needs a mount namespace'),
  async () => {
    const dns = createSocket('udp4');
    await new Promise<void>((resolve) => dns.bind(53, nameServer, resolve));
    const header = encodeMessage([
      [1, 0xc1],
      [2, 1],
    ]);
    const member = encodeMessage([
      [1, 1],
      [2, 'cp-1'],
    ]);
    const server = await startFakeGrpc({
      'Cluster/MemberList': {
        message: encodeMessage([
          [1, header],
          [2, member],
        ]),
      },
      'Maintenance/Status': {
        message: encodeMessage([
          [1, header],
          [2, '3.5.30'],
          [4, 1],
        ]),
      },
    });
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-silent-names-'));
    onTestFinished(async () => {
      rmSync(directory, { recursive: true, force: true });
      dns.close();
      await server.close();
    });
    const [resolv, hosts] = [join(directory, 'resolv.conf'), join(directory, 'hosts')];
    // With these options, the system resolver takes longer than the test timeout.
    writeFileSync(resolv, `${`nameserver ${nameServer}\n`.repeat(3)}options timeout:30 attempts:5\n`);
    writeFileSync(hosts, '127.0.0.1 localhost\n');
    const mounted = 'mount --bind "$1" /etc/resolv.conf && mount --bind "$2" /etc/hosts && shift 2 && exec "$@"';
    const endpoints = `http://one.invalid:2379,http://two.invalid:2379,http://localhost:${server.port}`;
    const check = await resolveProgramCommand('check', '--window', '1', '-o', 'json', '--endpoints', endpoints);
    const command = ['--mount', 'sh', '-c', mounted, 'sh', resolv, hosts, ...check];
    const child = spawn('unshare', command, { env: { PATH: process.env.PATH }, stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    const ended = once(child, 'exit');
    const report = JSON.parse(await text(child.stdout));
    await ended;
    expect(report.members.map(({ name }: { name: string }) => name)).toEqual(['cp-1']);
  },
);
