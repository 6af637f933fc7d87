import { expect, test } from 'vitest';
import { pickMember } from '../../../lab/clients/misbehaving-clients.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { setUpLab } from '../lab.ts';

const lab = setUpLab();

test('attributes space to leases and estimates its size', async () => {
  const { api, clientUrl } = pickMember(await lab.cluster({ version: '3.5' }), 0);
  for (let round = 0; round < 30; round += 1)
    await Promise.all(Array.from({ length: 100 }, () => api.leaseGrant(36_000)));
  await api.hash();
  const { stdout } = await runProgram(['diagnose', 'keyspace', '--endpoints', clientUrl, '--daemon-port', '0']);
  const output = stdout.replaceAll(/\s+/g, ' ');
  const [, inUse, ofLeases] =
    /(\d+)K of the database are in use: at least 3,000 leases use about (\d+)K/.exec(output) ?? [];
  expect(Number(ofLeases) / Number(inUse), output).toBeGreaterThan(0.7);
  expect(output).not.toContain('older revisions');
});
