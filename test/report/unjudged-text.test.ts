import { expect, test } from 'vitest';
import { makeHealthyView, makeReading } from '../../lab/samples/views.ts';
import type { Reading } from '../../src/model/core/reading.ts';
import { formatCheckJson } from '../../src/report/check-json.ts';
import { formatBriefReport, formatCheckReport } from '../../src/report/check-text.ts';
import { checkReportShape } from './check-shape.ts';

// Evaluating RTTs takes a minute, but `check` samples for five seconds, so it reports suspicious early values first.

const collecting = { reason: 'collecting', secondsLeft: 30 } as const;

/** A healthy cluster with too few samples to evaluate RTTs. The first member has the given readings. */
function makeEarlyView(peerRttP99: Reading, readSeconds: number) {
  const view = makeHealthyView();
  const [first = expect.fail('there is a member'), ...others] = view.members;
  const linearizableReadSeconds = makeReading('linearizableReadSeconds', readSeconds);
  const member = { ...first, readings: { ...first.readings, peerRttP99, linearizableReadSeconds } };
  const unmeasured = { check: 'peer-rtt-p99', subject: first.id, subjectName: first.label, text: 'young' } as const;
  return { ...view, members: [member, ...others], unmeasured: [unmeasured] };
}

const unseen: Reading = { level: 'unknown', unknown: collecting };
const seenOnce: Reading = { value: 0.204, level: 'unknown', unknown: collecting };

test.each([
  ['a slow round trip that only one record has', makeEarlyView(seenOnce, 0.002), 'one peer round trip took 204 ms'],
  ['a slow read before there is a record', makeEarlyView(unseen, 0.409), 'one read took 409 ms'],
])('%s: in the first three lines of both reports, and in JSON', (_, view, text) => {
  const line = `Not confirmed: ${text}. Use --window 65 to check it.`;
  for (const format of [formatBriefReport, formatCheckReport])
    expect(format(view, { failOn: 'critical' }).split('\n').slice(0, 4).join(' ')).toContain(line);
  const report = JSON.parse(formatCheckJson(view, { failOn: 'critical' }));
  expect(checkReportShape(report)).toEqual([]);
  expect(report.diagnosis.unjudged).toEqual([{ check: 'peer-rtt-p99', text, windowSeconds: 65 }]);
});

test.each([
  ['nothing looks slow', makeEarlyView(unseen, 0.004)],
  ['the check is disabled', { ...makeEarlyView(seenOnce, 0.409), unmeasured: [] }],
  ['the bound allows it', { ...makeEarlyView(unseen, 0.409), levelOverrides: { peerRttP99: { warning: 0.3 } } }],
])('no message when %s', (_, view) => {
  expect(formatBriefReport(view, { failOn: 'critical' })).not.toContain('Not confirmed');
  expect(JSON.parse(formatCheckJson(view, { failOn: 'critical' })).diagnosis.unjudged).toEqual([]);
});
