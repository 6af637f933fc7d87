import { test } from 'vitest';
import { pickFollower } from '../../lab/leadership.ts';
import { startLoad } from '../../lab/load.ts';
import { addLearner, promote } from '../../lab/membership.ts';
import { fillQuota, recoverQuota } from '../../lab/quota.ts';
import { slowDownDisk } from '../../lab/slow-disk.ts';
import { pressAll } from '../../terminal/press.ts';
import { showsFrame } from '../../terminal/screen-words.ts';
import { labOfFile, othersOf } from '../scenarios/lab.ts';
import { event, healthy, openTop, row, verdict } from './top.ts';

const lab = labOfFile();

test("a slow disk is marked only in its member's columns and chart", async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.7', tls: 'none' });
  lab.keep(startLoad(cluster, { putsPerSecond: 20, seconds: 120 }));
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  const follower = await pickFollower(cluster);
  const heal = await slowDownDisk(follower, 150);
  const { name } = follower;
  await top.shows(
    new RegExp(`^ DEGRADED .*${name}`),
    row(name, 'attention', '.* \\d+ ms! .* \\d+ ms! '),
    ...othersOf(cluster, follower).map((other) => row(other.name, 'well', '[^!\\n]*$')),
    // The chart is drawn by the bound of the configuration too.
    new RegExp(`^WAL fsync p99 +${name}: \\d+ ms > 128 ms`, 'm'),
  );
  await top.logs(event(name, 'attention'));
  await pressAll(top, [
    ['7', /Enter diagnose disk/],
    ['enter', new RegExp(`^Diagnostic: Disk activity.*\\n.*If ${name} runs elsewhere`, 'm')],
    ['esc', /^> d {2}disk/m],
    ['esc', showsFrame],
    ['esc', /Enter all steps/],
  ]);
  await top.keysAnswer();
  await heal();
  await top.shows(...healthy(cluster));
  await top.logs(event(name, 'well'));
  await top.quits();
});

test('NOSPACE shows in the first line and member rows until disarmed', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.4', tls: 'mtls', quotaBytes: 4 * 2 ** 20 });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  await fillQuota(cluster);
  await top.shows(verdict('NO WRITES'), row('m\\d', 'attention'));
  await top.keysAnswer();
  await recoverQuota(cluster);
  await top.shows(...healthy(cluster));
  await top.quits();
});

test('a learner has its own label until promoted', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.7', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  const learner = await addLearner(cluster, 'late');
  await top.shows(row('late', 'well', 'learner '), ...healthy(cluster));
  await top.keysAnswer();
  await promote(cluster, learner);
  await top.shows(row('late', 'well', 'follower '), ...healthy(cluster));
  await top.logs(/^ *[\d:]+ .*\blate\b/m);
  await top.quits();
});
