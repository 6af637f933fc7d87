import { test } from 'vitest';
import { labOfFile } from '../scenarios/lab.ts';
import { healthy, openTop } from './top.ts';

const lab = labOfFile();

test('a healthy cluster shows state and leader first, a row per member, and exits cleanly', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.5', tls: 'mtls' });
  const top = lab.keep(await openTop(cluster));
  await top.shows(...healthy(cluster));
  await top.showsLeader();
  await top.keysAnswer();
  await top.quits();
});
