// @module-tag safety

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';
import { labIgnoreEnv } from '../../lab/cluster/ignored-reasons.ts';
import { waitForLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { installPrograms } from '../../lab/hosts/install-programs.ts';
import { kill9, restart } from '../../lab/inject/signals.ts';
import { shortTimings } from '../../lab/program/short-timings.ts';
import { sleep } from '../../lab/wait.ts';
import { runWithShortTimings } from '../scenarios/with-short-timings.ts';
import { nodes, rke2Names, startControlPlane } from './control-plane.ts';

runWithShortTimings();

/** A stub for kubectl and ssh. It runs etcdoc here. It prints other commands, and waits until they are simulated. */
const stubScript = '[ "$3" = etcdoc ] && shift 2 && exec "$@"; echo "called $(basename "$0") $*"; read done';

test('the README loop reboots three nodes as written', async (context) => {
  const { cluster, members, kubernetes, config } = await startControlPlane({ names: rke2Names }, context);
  const [loop = ''] = /^for node in .*?^done$/ms.exec(readFileSync('docs/maintenance.md', 'utf8')) ?? [];
  const path = await installPrograms(cluster.directory, '3.4', { kubectl: stubScript, ssh: stubScript });
  const env = { PATH: path, ETCDCTL_ENDPOINTS: cluster.endpoints.join(), ETCDOC_CONFIG: config };
  const shell = spawn('timeout', ['580', 'sh', '-c', `exec 2>&1; ${loop}`], { env: { ...env, ...labIgnoreEnv } });
  context.onTestFinished(() => void shell.kill());
  const closed = once(shell, 'close');
  const [output, done]: [string[], string[]] = [[], []];
  let down: LabMember | undefined;
  let startedAt = 0;

  for await (const line of createInterface(shell.stdout)) {
    output.push(line);
    // The waiting command has taken its first sample.
    if (down !== undefined && / waiting /.test(line)) {
      // The kernel reports the start time of a process up to a second too early.
      await sleep(2000);
      startedAt = Date.now();
      await restart(cluster, down);
      down = undefined;
    }
    const [, what, node] = /^called (kubectl \w+|ssh) (\S+)/.exec(line) ?? [];
    if (node === undefined) continue;
    expect(down).toBeUndefined();
    if (what === 'ssh') {
      down = members.find(({ name }) => name.startsWith(node)) as LabMember;
      expect((await waitForLeader(cluster)).name).not.toBe(down.name);
      expect(Date.now() - startedAt).toBeGreaterThan((shortTimings.minVoterUptimeSeconds - 2) * 1000);
      await kill9(down);
    } else await kubernetes.putNode(node, what === 'kubectl drain' ? 'cordoned' : 'ready');
    done.push(`${what} ${node}`);
    shell.stdin.write('\n');
  }

  expect(done, output.join('\n')).toEqual(
    nodes.flatMap((node) => [`kubectl drain ${node}`, `ssh ${node}`, `kubectl uncordon ${node}`]),
  );
  expect(await closed).toEqual([0, null]);
});
