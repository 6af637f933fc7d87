import { describe, expect, test } from 'vitest';
import { readTruth } from '../../lab/oracle/truth.ts';
import { type MemberPlan, makePage, makeSample, sampleCluster, startTimeMs } from '../../lab/samples/samples.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { createPeriod, maxPeriodColumns, type Period } from '../../src/model/timeline/period/period.ts';
import type { PeriodRow } from '../../src/model/timeline/period/period-timeline.ts';
import { renderPeriodReport } from '../../src/report/period/period-report.ts';
import { summarizePeriod } from '../../src/report/period/summary.ts';
import { joinNames } from '../../src/util/format.ts';
import { sumBy } from '../../src/util/math.ts';

async function buildPeriod(
  samples: AsyncIterable<ClusterSample> | Iterable<ClusterSample>,
  since?: number,
): Promise<Period> {
  const [monitor, counter] = [createMonitor(screenOptions), createPeriod(since)];
  for await (const sample of samples) {
    monitor.push(sample);
    counter.add(monitor);
  }
  return counter.result() ?? expect.fail('no sample');
}

const readPeriod = (name: string): Promise<Period> =>
  buildPeriod(readSamples(`test/fixtures/recordings/${name}.ndjson.gz`));

/** Uses Markdown, which does not wrap sentences. */
const renderMarkdown = async (samples: readonly ClusterSample[], since?: number): Promise<string> =>
  renderPeriodReport(await buildPeriod(samples, since), 'md', 'a test');

const makeSingleMemberSamples = (plans: readonly MemberPlan[]): ClusterSample[] =>
  plans.map((a, at) => makeSample({ seconds: 2 * at, members: { a } }));

const makeRevisionSamples = (...all: readonly bigint[]): ClusterSample[] =>
  makeSingleMemberSamples(all.map((revision) => ({ status: { revision, connectedMono: revision === 50n ? 2 : 1 } })));

describe('reports for real clusters', () => {
  test.each([
    ['maintenance', 'node-maintenance'],
    ['basics', 'quorum-lost-and-regained'],
    ['basics', 'nospace'],
  ])('%s/%s', async (folder, name) => {
    const text = renderPeriodReport(await readPeriod(`${folder}/${name}`), 'text', name);
    expect(text.split('\n').filter((line) => line.length > 80)).toEqual([]);
    await expect(text).toMatchFileSnapshot(`../goldens/period/${name}.txt`);
  });

  test('the page has charts with the steps, and loads no external resources', async () => {
    const page = renderPeriodReport(await readPeriod('maintenance/node-maintenance'), 'html', 'a test');
    expect(page.match(/<figure>/g)).toHaveLength(9);
    expect(page.match(/<b>WAL fsync of [^<]+, in ms<\/b>/g)).toHaveLength(3);
    for (const style of ['cordon', 'planned'])
      expect(page.match(new RegExp(`class="${style}" x="[\\d.]+%`, 'g'))).toHaveLength(2);
    expect(page).not.toMatch(/<script|<link|src=|href=|@import|url\((?!#)|NaN|undefined/);
  });
});

test.each(['three-hosts-leader-faults', 'five-members'])('the timeline of %s has what really happened', async (run) => {
  const period = await readPeriod(`single-faults/${run}/recording`);
  const { timeline, members, writes } = period;
  const sumSeconds = (rows: readonly PeriodRow[]) => sumBy(rows, ({ at, endedAt = period.to }) => endedAt - at) / 1000;
  for (const fault of readTruth(`test/fixtures/recordings/single-faults/${run}`).faults.filter(
    ({ kind }) => kind !== 'move-leader',
  )) {
    const shown = timeline.filter(
      ({ kind, at, endedAt = at }) => kind !== 'alert' && at <= fault.recoveredAt && endedAt >= fault.startedAt,
    );
    for (const name of fault.members) expect(shown.map(({ short }) => short).join(), fault.kind).toContain(name);
    if (fault.members.length > 1)
      expect(summarizePeriod(period)).toContain(`no quorum while ${joinNames(fault.members.toSorted())} were down`);
  }
  for (const { id, downtime } of members)
    expect(downtime?.seconds).toBeCloseTo(
      sumSeconds(timeline.filter(({ memberId, episode }) => memberId === id && episode?.state !== 'cut off')),
    );
  const outages = timeline.filter(({ kind, badge }) => kind === 'state' && badge?.label === 'NO WRITES');
  expect(writes.unavailable.seconds).toBeCloseTo(sumSeconds(outages));
});

describe('time', () => {
  test('spent down runs from the first failed sample to the first successful one', async () => {
    const samples = [0, 2, 4, 6, 8].map((at) => sampleCluster(at, at === 2 || at === 4 ? { b: 'down' } : {}));
    expect(await renderMarkdown(samples)).toContain('| 14:00:02 | 4s | AT RISK | b down.');
    expect(await renderMarkdown(samples, startTimeMs + 4000)).toContain('| b | at least 2s |');
    expect(await renderMarkdown(samples.slice(0, 3))).toContain('| 2s+ | AT RISK | b down (ongoing)');
  });

  test('in a gap is not counted, and no line crosses it', async () => {
    const samples = [0, 2, 4, 104, 106].map((at) => sampleCluster(at, { b: 'down' }));
    const text = await renderMarkdown(samples);
    expect(text).toContain('Of 1m46s, 1m40s were not recorded');
    expect(text).toContain('No write outage was seen');
    expect(text).toContain('| b | at least 6s |');
    const page = renderPeriodReport(await buildPeriod(samples), 'html', 'a test');
    expect(page).toContain('<rect class="gap" x=');
    expect(
      page
        .match(/line0" d="[^"]*/g)
        ?.at(-1)
        ?.match(/[ML]/g)
        ?.join(''),
    ).toBe('MLLML');
  });

  test('that was set back is reported', async () => {
    expect(
      await renderMarkdown([sampleCluster(0), sampleCluster(2), sampleCluster(4, {}, { wallOff: -64 })]),
    ).toContain('the local clock was set back by 1m04s');
  });

  test('includes the day in a multi-day period', async () => {
    expect(await renderMarkdown([sampleCluster(0), sampleCluster(86_400)])).toContain('1d00h from 11-21 14:00:00');
  });

  test('without responses implies nothing about leader, writes or data', async () => {
    const text = await renderMarkdown(makeSingleMemberSamples([{ status: false }, { status: false }]));
    for (const what of ['a leader', 'writes', 'proposals']) expect(text).toContain(`${what}: unknown`);
    expect(text).toContain('It is unknown whether data was lost');
  });
});

describe('losses', () => {
  test.each([
    ['rose from 100 to 120 and never decreased', makeRevisionSamples(100n, 110n, 120n)],
    ['at 14:00:02 the revision dropped from 100 to 50', makeRevisionSamples(100n, 50n, 51n, 200n)],
    ['no sign of lost data', makeRevisionSamples(100n, 99n, 101n)],
    ['Data loss is unknown: the revision had reached 100', makeRevisionSamples(100n, 99n)],
    ['Data loss is unknown: that needs', makeRevisionSamples(100n)],
    ['CORRUPT alarm was active', makeSingleMemberSamples([{}, { status: { errors: ['alarm:CORRUPT'] } }, {}])],
    [
      'Data loss is unknown: at 14:00:02 the raft log started again',
      [sampleCluster(0), sampleCluster(2, {}, { clusterId: 'ab' })],
    ],
  ])('%s', async (words, samples) => expect(await renderMarkdown(samples)).toContain(words));

  test('failed proposals are counted over a restart', async () => {
    const plans = [10, 13, 2].map((failed) => ({ page: makePage(0, { etcd_server_proposals_failed_total: failed }) }));
    expect(await renderMarkdown(makeSingleMemberSamples(plans))).toContain('Failed proposals: 5 on a.');
  });
});

test('a long period retains little data but keeps its worst values', async () => {
  const samples = makeSingleMemberSamples(
    Array.from({ length: 1200 }, (_, at) => ({ status: at > 0 && at < 20 ? false : {} })),
  );
  const marked = samples.map((sample, at) => ({ ...sample, marks: [{ at: sample.at, text: `${at}` }] }));
  const { columns, members, timeline, omittedCount } = await buildPeriod(marked);
  expect(columns.length).toBeLessThanOrEqual(maxPeriodColumns);
  expect(members[0]?.downtime?.seconds).toBe(38);
  expect(timeline[0]?.severity).toBe('critical');
  expect(omittedCount).toBeGreaterThan(0);
  expect(timeline.filter(({ severity }) => severity === 'info').length + omittedCount).toBeGreaterThanOrEqual(1200);
});

test('untrusted text cannot inject markup or terminal escapes', async () => {
  const name = '"><img x>|[a](b)`*\n# \u001b[2J\u202e';
  const marks = [{ at: startTimeMs + 2000, text: `${name} https://root:secret@example.test/?token=secret` }];
  const samples = [0, 2, 4].map((at) =>
    sampleCluster(at, { b: { name } }, { clusterId: name, marks: at === 2 ? marks : [] }),
  );
  const node = { name, cordoned: true, cordonedAt: startTimeMs };
  const period = await buildPeriod(
    samples.map((one) => ({ ...one, members: one.members.map((member) => ({ ...member, node })) })),
  );
  const [text, markdown, page] = (['text', 'md', 'html'] as const).map((format) =>
    renderPeriodReport(period, format, name),
  );
  for (const one of [text, markdown, page]) {
    expect(one).toContain('example.test');
    expect(one).not.toMatch(/[^\n -~]|\n# |secret/);
  }
  expect(markdown).toContain('"\\>\\<img x\\>\\|\\[a\\](b)\\`\\*');
  expect(markdown).not.toMatch(/(?<!\\)([<[`]|:\/\/)/);
  expect(page).toContain('&#34;&#62;&#60;img x&#62;');
  expect(page).not.toContain('<img');
});

test('a wall clock that jumps does not lengthen the period', async () => {
  const samples = [0, 3600, -3600, 0].map((wallOff, at) =>
    makeSample({ seconds: 2 * at, wallOff, members: { a: { host: { upSeconds: 100 + 2 * at } } } }),
  );
  expect(await buildPeriod(samples)).toMatchObject({ seconds: 6, missingSeconds: 0 });
});
