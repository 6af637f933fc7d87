import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { listForms } from '../../../src/model/core/message.ts';
import { describeLog } from '../../../src/model/summary/log-notice.ts';
import { formatCheckReport } from '../../../src/report/check-text.ts';
import { createPodHost, makePodLine, makeRunningMember, podDirectory } from '../../tools/diagnostics/pod-host.ts';
import { renderPlainScreen } from '../../ui/render.ts';

const stall = (secondsAgo: number) => makePodLine(secondsAgo, 'warn', 'slow fdatasync', { took: '6s' });
const read = (secondsAgo: number, key: string, took: string, size = 100) =>
  makePodLine(secondsAgo, 'warn', 'apply request took too long', {
    took,
    prefix: 'read-only range ',
    request: `key:"${key}" `,
    response: `range_response_count:700 size:${size}`,
  });
const createHost = (log: string) => createPodHost({ [`${podDirectory}/0.log`]: log });
const poll = (log: string) => createHost(log).poll(makeRunningMember('c'));

test('the first screen and check quote a stall, and stay healthy', async () => {
  const { view, badge } = await poll(stall(300) + stall(290));
  expect(badge.label).toBe('HEALTHY');
  const row = /^log {3}c at [\d:]+: slow fdatasync 2 times, longest 6 s/m;
  expect(renderPlainScreen(view, { columns: 80, rows: 12 })).toMatch(row);
  expect(formatCheckReport(view, { failOn: 'critical' })).toMatch(row);
});

test.each([
  [[30, 20, 10], 8],
  [[10], 80],
])('lists at %j of %i MiB are named in every form, without a key', async (times, size) => {
  const lists = times.map((at) => read(at, '/registry/secrets/shop/', '400ms', size * 2 ** 20));
  const { view, diagnostics } = await poll(lists.join(''));
  for (const form of listForms(describeLog(view) ?? expect.fail()))
    expect(form).toMatch(/large responses, up to [\d.]+M for secrets/);
  expect(JSON.stringify(diagnostics)).not.toContain('shop');
});

test('a stall is found behind a megabyte of newer lines', async () => {
  const filler = makePodLine(100, 'info', 'scheduled compaction').repeat(7000);
  expect(describeLog((await poll(stall(300) + filler)).view)?.text).toContain('slow fdatasync once');
});

test('a later warning is read too', async () => {
  const host = createHost(makePodLine(100, 'info', 'scheduled compaction'));
  expect(describeLog((await host.poll(makeRunningMember('c'))).view)).toBeUndefined();
  appendFileSync(join(host.root, podDirectory, '0.log'), stall(1));
  const { view } = await host.poll(makeRunningMember('c'), { intervalSeconds: 200 });
  expect(describeLog(view)?.text).toContain('slow fdatasync');
});

describe('there is no row', () =>
  test.each([
    ['for a stall that is older than 15 minutes', () => stall(1000)],
    ['for a few slow reads', () => [500, 200, 20].map((at) => read(at, '/registry/pods/a/b', '150ms')).join('')],
    ['for one large list', () => read(60, '/registry/pods/', '400ms', 20 * 2 ** 20)],
    ["for etcdoc's own probes", () => read(60, 'etcdoc/reservation', '2s').repeat(50)],
    [
      'for the restart of a peer',
      () =>
        makePodLine(200, 'warn', 'prober detected unhealthy status', { error: 'dial tcp: connection refused' }).repeat(
          20,
        ),
    ],
    [
      "for another member's log",
      () => makePodLine(20, 'warn', 'slow fdatasync', { took: '6s', 'local-member-id': 'def' }),
    ],
  ])('%s', async (_, createLog) => expect(describeLog((await poll(createLog())).view)).toBeUndefined()));
