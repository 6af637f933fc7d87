import { test } from 'vitest';
import { startLoad } from '../../../lab/clients/load.ts';
import { fillQuota, recoverQuota } from '../../../lab/clients/quota.ts';
import { pickFollower } from '../../../lab/cluster/leadership.ts';
import { addLearner, promote } from '../../../lab/cluster/membership.ts';
import { slowDownDisk } from '../../../lab/inject/slow-disk.ts';
import { pressAll } from '../../../lab/terminal/press.ts';
import { isFrameShown } from '../../../lab/terminal/screen-queries.ts';
import { listOtherMembers, setUpLab } from '../../scenarios/lab.ts';
import { buildEventPattern, buildHealthyPatterns, buildRowPattern, buildVerdictPattern, openTop } from './top.ts';

const lab = setUpLab();

test("a slow disk is marked only in its member's columns and chart", async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.7', tls: 'none' });
  lab.keep(startLoad(cluster, { putsPerSecond: 20, seconds: 120 }));
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  const follower = await pickFollower(cluster);
  const heal = await slowDownDisk(follower, 150);
  const { name } = follower;
  await top.waitForText(
    new RegExp(`^ DEGRADED .*${name}`),
    buildRowPattern(name, 'attention', '.* \\d+ ms! .* \\d+ ms! '),
    ...listOtherMembers(cluster, follower).map((other) => buildRowPattern(other.name, 'well', '[^!\\n]*$')),
    // The chart also uses the configured threshold.
    new RegExp(`^WAL fsync (mean|in ms) +${name}: p99 \\d+ ms > 128 ms`, 'm'),
  );
  await top.waitForEvents(buildEventPattern(name, 'attention'));
  await pressAll(top, [
    ['7', /Enter diagnose disk/],
    ['enter', new RegExp(`^Diagnostic: Disk activity.*\\n.*If ${name} runs elsewhere`, 'm')],
    ['esc', /^> d {2}disk/m],
    ['esc', isFrameShown],
    ['esc', /Enter all steps/],
  ]);
  await top.expectKeysWork();
  await heal();
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.waitForEvents(buildEventPattern(name, 'well'));
  await top.expectCleanQuit();
});

test('NOSPACE shows in the first line and member rows until disarmed', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'mtls', quotaBytes: 4 * 2 ** 20 });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  await fillQuota(cluster);
  await top.waitForText(buildVerdictPattern('NO WRITES'), buildRowPattern('m\\d', 'attention'));
  await top.expectKeysWork();
  await recoverQuota(cluster);
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.expectCleanQuit();
});

test('a learner has its own label until promoted', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.7', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  const learner = await addLearner(cluster, 'late');
  await top.waitForText(buildRowPattern('late', 'well', 'learner '), ...buildHealthyPatterns(cluster));
  await top.expectKeysWork();
  await promote(cluster, learner);
  await top.waitForText(buildRowPattern('late', 'well', 'follower '), ...buildHealthyPatterns(cluster));
  await top.waitForEvents(/^ *[\d:]+ .*\blate\b/m);
  await top.expectCleanQuit();
});
