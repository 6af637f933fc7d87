import { expect, test } from 'vitest';
import { createSlowRequestTally } from '../../../src/logs/slow-requests.ts';
import { clientsDiagnostic } from '../../../src/tools/diagnostics/clients.ts';
import { createRejectionTally } from '../../../src/tools/diagnostics/rejections.ts';
import { diagnoseLogs, makeLogLine } from './log-files.ts';

test('finds the top client among thousands, even if it comes last', () => {
  const [byClient, byResource] = [createSlowRequestTally(), createSlowRequestTally()];
  const request = { method: 'Range', seconds: 1, count: 0, bytes: 0 };
  for (const client of [...Array(5000).keys(), ...Array(5).fill('late')]) {
    byClient.add(`${client}`, request, 'Range pods');
    byResource.add('pods', request, `Range by ${client}`);
  }
  expect(byClient.groups().keys().next().value).toBe('late');
  expect(byResource.groups().get('pods')).toMatchObject({ count: 5005, mostly: 'Range by late' });
});

test('keeps counting the rejections of a known user above the limit', () => {
  const tally = createRejectionTally();
  const error = 'auth: authentication failed, invalid user ID or password';
  for (const user of ['app', ...Array(1000).keys(), ...Array(5).fill('app')])
    tally.add({ level: 'warning', message: 'invalid authentication', fields: { user: `${user}`, error } });
  expect(tally.groups()[0]).toMatchObject({ user: 'app', count: 6 });
});

test('says how many resources and logged rejections it does not list', async () => {
  const lines = Array.from({ length: 10 }, (_, at) => {
    const request = `put:<key:"/registry/kind${at}/a/b" >`;
    return (
      makeLogLine(at, 'apply request took too long', { took: '1s', request }, 'warn') +
      makeLogLine(at, 'failed to apply request', { request, error: 'auth: permission denied' }, 'warn')
    );
  });
  const { notes } = await diagnoseLogs(lines.join(''), {}, clientsDiagnostic);
  expect(notes).toContain('-o json lists 2 more resources with slow requests.');
  expect(notes).toContain('-o json lists 2 more kinds of logged rejection.');
});
