// @module-tag safety

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { moveLeader } from '../../lab/cluster/leadership.ts';
import { kill9, restart } from '../../lab/inject/signals.ts';
import { shortTimings } from '../../lab/program/short-timings.ts';
import type { TerminalOptions } from '../../lab/terminal/terminal.ts';
import { eventually } from '../../lab/wait.ts';
import { isAlertLine, setUpDaemons, waitForSamples } from '../daemon/cluster/daemons.ts';
import { runWithShortTimings } from '../scenarios/with-short-timings.ts';
import { type ControlPlaneOptions, nodes, rke2Names, startControlPlane } from './control-plane.ts';

runWithShortTimings();

const startDaemon = setUpDaemons();

// These tests wait for verdict words and ids. test/model/maintenance/hour.slow.test.ts asserts the sentences.

test.concurrent.for<[number, string, ControlPlaneOptions, TerminalOptions]>([
  [3, 'on a member host', { version: '3.5' }, { columns: 80, rows: 24 }],
  [
    1,
    'from another host, with RKE2 names',
    { version: '3.4', remote: true, names: rke2Names },
    { columns: 120, rows: 40 },
  ],
])('%i of 3 nodes rebooted, watched %s', async ([reboots, , options, size], context) => {
  const { cluster, members, kubernetes, flags, openScreen, expectCheck, check } = await startControlPlane(
    options,
    context,
  );
  const page = join(cluster.directory, 'hour.md');
  const shows = await openScreen(size, '--report', page);
  const daemon = await startDaemon([...flags, '--interval', '2', '--scope', 'cluster']);
  await shows('HEALTHY');

  const turns = [
    [1, 'cp-3'],
    [2, 'cp-1'],
    [0, undefined],
  ] as const;
  for (const [index, next] of turns.slice(0, reboots)) {
    const [node, member] = [nodes[index], members[index]];
    const pods = Array.from({ length: 14 }, (_, at) => `api-${node}-${at}`);
    for (const pod of pods) await kubernetes.putPod(pod, node);
    await kubernetes.putNode(node, 'cordoned');
    await shows(`MAINTENANCE .*${node}.*\\b14\\b`, `NOT YET +Drain ${node}`);
    for (const pod of pods) await kubernetes.evictPod(pod, node);
    for (const pod of pods) await kubernetes.deletePod(pod);
    await shows(`MAINTENANCE .*${node}`, `${next ? 'YES' : 'NOT YET'} .*${node}`);
    if (next === undefined) {
      await expectCheck({ exitCode: 1 }, '--can-drain', node);
      await moveLeader(cluster, members[1]);
    }
    await expectCheck({ exitCode: 0 }, '--can-drain', node);
    // The reboot counts as planned only if the daemon has seen the cordon.
    await waitForSamples(daemon, 2);

    await kill9(member);
    await kubernetes.putNode(node, 'cordoned-lost');
    await shows(`MAINTENANCE .*${node}`, 'WAIT ', `▼ ${node}`);
    await expectCheck({ exitCode: 0, cause: 'planned-reboot' });
    await expectCheck({ exitCode: 1, cause: 'planned-reboot' }, '--fail-on', 'warning');
    expect(await check('--can-drain', next ?? 'cp-3', '--wait', '2s')).toMatchObject({ code: 1 });
    await daemon.until('the planned reboot', (line) => isAlertLine(line, 'planned-reboot', member.name));

    const waiting = next && check('--can-drain', next === 'cp-1' ? 'all' : next, '--wait', '5m');
    await restart(cluster, member);
    await kubernetes.putNode(node, 'cordoned');
    await shows(`MAINTENANCE .*${node}`, `● ${node}`);
    await kubernetes.putNode(node, 'ready');
    if (waiting === undefined) break;
    const { code, stderr } = await waiting;
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('WAIT') });
    // Progress is printed when the reason changes, not for each second of the countdown.
    expect(stderr.match(/WAIT/g)?.length).toBeLessThan(shortTimings.minVoterUptimeSeconds);
    await shows('MAINTENANCE', next === 'cp-1' ? 'NOT YET +Move the leader' : `YES .*${next}`);
  }

  if (reboots < nodes.length) return;
  await shows('HEALTHY');
  const countReboots = () => readFileSync(page, 'utf8').match(/etcd restarted on \S+: down/g)?.length;
  await eventually(() => countReboots() === 3, { label: 'three reboots in the report' });
  const maintenanceLines = daemon.lines.filter(({ msg }) => msg === 'ETCD_MAINTENANCE');
  expect(maintenanceLines.map(({ level }) => level)).toEqual(['info', 'info', 'info']);
  expect(daemon.lines.filter(({ check: id }) => id === 'member-down' || id === 'nodes-cordoned')).toEqual([]);
});

test.concurrent('a second node is cordoned too early, and a reboot never ends', async (context) => {
  const { cluster, members, kubernetes, config, flags, openScreen, expectCheck } = await startControlPlane({}, context);
  const impatient = join(cluster.directory, 'impatient.yaml');
  const { thresholds } = JSON.parse(readFileSync(config, 'utf8'));
  writeFileSync(
    impatient,
    JSON.stringify({ thresholds: { ...thresholds, checks: { 'planned-reboot': { critical: 60 } } } }),
  );
  const shows = await openScreen({ columns: 80, rows: 24 }, '--config', impatient);
  const daemon = await startDaemon([...flags, '--config', impatient, '--interval', '2', '--scope', 'cluster']);
  await shows('HEALTHY');

  await kubernetes.putNode('cp-2', 'cordoned');
  await shows('MAINTENANCE .*cp-2');
  await kubernetes.putNode('cp-3', 'cordoned');
  await shows('AT RISK .*cp-2.*cp-3', 'NO .*cp-3');
  await expectCheck({ exitCode: 1, cause: 'nodes-cordoned' });
  await daemon.until('nodes-cordoned', (line) => isAlertLine(line, 'nodes-cordoned', 'cluster', 'firing'));

  await kill9(members[1]);
  const killedAt = Date.now();
  await daemon.until('member-down', (line) => isAlertLine(line, 'member-down', 'cp-2', 'firing'));
  await shows('AT RISK', 'NO .*cp-3', '■ cp-2');
  await kubernetes.putNode('cp-3', 'ready');
  await shows('MAINTENANCE .*cp-2');

  await shows('AT RISK .*cp-2', 'NO ');
  // A new process learns from the node's lease how long the member has been down.
  await kubernetes.renewLease('cp-1');
  await kubernetes.renewLease('cp-2', killedAt - 10_000);
  await expectCheck({ exitCode: 1, cause: 'member-down' }, '--config', impatient);
  await daemon.until(
    'member-down again',
    (line) => isAlertLine(line, 'member-down', 'cp-2', 'firing') && Date.parse(line.time) > killedAt + 55_000,
  );
});
