import { test } from 'vitest';
import { setUpLab } from '../../scenarios/lab.ts';
import { buildHealthyPatterns, openTop } from './top.ts';

const lab = setUpLab();

test('a healthy cluster shows state and leader first, a row per member, and exits cleanly', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.waitForText(...buildHealthyPatterns(cluster));
  await top.waitForLeaderRow();
  await top.expectKeysWork();
  await top.expectCleanQuit();
});
