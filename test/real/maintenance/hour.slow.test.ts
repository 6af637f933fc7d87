import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kill9, restart } from '../../lab/faults.ts';
import { moveLeader } from '../../lab/leadership.ts';
import { eventually } from '../../lab/wait.ts';
import { openProgram } from '../../terminal/program.ts';
import { daemonsOfFile, is } from '../serve/daemons.ts';
import { runWithShortTimings } from '../with-short-timings.ts';
import { nodes, type PlaneOptions, rke2Names, startControlPlane } from './control-plane.ts';

runWithShortTimings();

const startDaemon = daemonsOfFile();
const time = String.raw`\d\d:\d\d:\d\d`;

test.concurrent.for<[string, PlaneOptions]>([
  ['beside the log', { version: '3.5' }],
  ['from another host, with the names of RKE2', { version: '3.4', remote: true, names: rke2Names }],
])('three nodes in turn, %s', async ([, options], context) => {
  const { cluster, members, kubernetes, flags, openScreens, check } = await startControlPlane(options, context);
  const shows = await openScreens();
  const page = join(cluster.directory, 'hour.md');
  const reporting = await openProgram(['top', '-b', '-o', 'line', '--report', page, ...flags]);
  context.onTestFinished(() => reporting.close());
  const daemon = await startDaemon([...flags, '--interval', '2', '--scope', 'cluster']);
  await shows('HEALTHY All 3 members answer', 'Any one may go down now. cp-1 leads: move that.');

  const turns = [
    [1, 'cp-3'],
    [2, 'cp-1'],
    [0, undefined],
  ] as const;
  for (const [done, [index, next]] of turns.entries()) {
    const [node, member] = [nodes[index], members[index]];
    const pods = Array.from({ length: 14 }, (_, at) => `api-${node}-${at}`);
    await kubernetes.putNode(node, 'cordoned');
    for (const pod of pods) await kubernetes.evictPod(pod, node);
    if (!options.remote)
      await shows(
        `MAINTENANCE ${node} is being drained: 14 pods are left`,
        `WAIT Do not reboot ${node} yet`,
        '14 left',
      );
    for (const pod of pods) await kubernetes.deletePod(pod);
    const drained = `MAINTENANCE ${node} is ${options.remote ? 'cordoned; pods left: not known' : 'drained'}`;
    if (next === undefined) {
      await shows(drained, `GO Move the leader, then reboot ${node}`);
      expect(await check('--can-drain', node)).toMatchObject({ code: 1, stdout: expect.stringContaining('NOT YET') });
      await moveLeader(cluster, members[1]);
    }
    await shows(drained, `GO Reboot ${node}`);
    expect(await check('--can-drain', node)).toMatchObject({ code: 0 });

    await kill9(member);
    await kubernetes.putNode(node, 'cordoned-lost');
    await shows(
      `MAINTENANCE ${node} is rebooting, as planned, for`,
      `WAIT Leave ${next ?? 'the others'} alone`,
      `▼ ${node} ${time} ${options.remote ? 'not known' : time} for`,
      `▼ ${node} rebooting as planned`,
    );
    expect(await check()).toMatchObject({ code: 0, stdout: expect.stringContaining('is rebooting, as planned') });
    expect(await check('--fail-on', 'warning')).toMatchObject({ code: 1 });
    expect(await check('--can-drain', next ?? 'cp-3', '--wait', '2s')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('WAIT'),
    });
    await daemon.until('the quiet line', (line) => is(line, 'planned-reboot', member.name));

    await restart(cluster, member);
    await shows(`MAINTENANCE ${node} is back after`, `WAIT Uncordon ${node} when its node is ready`);
    await kubernetes.putNode(node, 'cordoned');
    await shows(`${node} is back after \\w+. Uncordon it`, next ? `WAIT ${next} may go in` : 'GO Uncordon cp-1');
    await kubernetes.putNode(node, 'ready');
    if (next === undefined) break;
    const waited = await check('--can-drain', next === 'cp-1' ? 'all' : next, '--wait', '3m');
    expect(waited).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`WAIT, ${member.name} is only just back`),
    });
    // With each change, not with each second that it counts.
    expect(waited.stderr.match(new RegExp(`^${time} .*WAIT`, 'gm'))?.length).toBeLessThan(4);
    await shows(
      `MAINTENANCE ${done + 1} of 3 nodes`,
      `GO ${next} is next`,
      `${node} done`,
      `● ${node} rebooted as planned`,
    );
  }

  // A sample can fall into the moment in which the leader is moved.
  await shows(/HEALTHY 3 nodes rebooted in \w+; writes (never stopped|stopped for [\d.]{1,3}s)/);
  const tellsAll = async () => readFileSync(page, 'utf8').match(/rebooted as planned: away/g)?.length === 3;
  await eventually(tellsAll, { what: 'three reboots in the report' });
  expect(daemon.lines.filter(({ msg }) => msg === 'ETCD_MAINTENANCE').map(({ level }) => level)).toEqual([
    'info',
    'info',
    'info',
  ]);
  expect(daemon.lines.filter(({ check: id }) => id === 'member-down' || id === 'nodes-cordoned')).toEqual([]);
});

test.concurrent('a second node is cordoned too early, and a reboot never ends', async (context) => {
  const { cluster, members, kubernetes, config, flags, openScreens, check } = await startControlPlane({}, context);
  const impatient = join(cluster.directory, 'impatient.yaml');
  const { thresholds } = JSON.parse(readFileSync(config, 'utf8'));
  writeFileSync(
    impatient,
    JSON.stringify({ thresholds: { ...thresholds, checks: { 'planned-reboot': { critical: 60 } } } }),
  );
  const shows = await openScreens('--config', impatient);
  const daemon = await startDaemon([...flags, '--config', impatient, '--interval', '2', '--scope', 'cluster']);
  await shows('HEALTHY');

  await kubernetes.putNode('cp-2', 'cordoned');
  await shows('MAINTENANCE cp-2 is cordoned');
  await kubernetes.putNode('cp-3', 'cordoned');
  await shows('AT RISK cp-2 and cp-3 are cordoned at the same time', 'STOP Uncordon cp-3: without both, writes stop');
  expect(await check()).toMatchObject({ code: 1, stdout: expect.stringContaining('kubectl uncordon cp-3') });
  await daemon.until('the alert', (line) => is(line, 'nodes-cordoned', 'cluster', 'firing'));

  await kill9(members[1]);
  const killedAt = Date.now();
  await shows('AT RISK cp-3 is cordoned while cp-2 is down', 'STOP Uncordon cp-3');
  await daemon.until('the alert', (line) => is(line, 'member-down', 'cp-2', 'firing'));
  await kubernetes.putNode('cp-3', 'ready');
  await shows('MAINTENANCE cp-2 is rebooting, as planned');

  await shows('AT RISK cp-2 has been down for 1m', 'STOP Take no other node down', 'why its node is cordoned');
  await kubernetes.renewLease('cp-1');
  await kubernetes.renewLease('cp-2', killedAt - 10_000);
  expect(await check('--config', impatient)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('has been down for at least'),
  });
  await daemon.until(
    'the alert again',
    (line) => is(line, 'member-down', 'cp-2', 'firing') && Date.parse(line.time) > killedAt + 55_000,
  );
});
