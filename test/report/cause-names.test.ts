import { expect, test } from 'vitest';
import { makeTroubledView } from '../../lab/samples/views.ts';
import { formatCheckJson } from '../../src/report/check-json.ts';
import { formatCheckReport } from '../../src/report/check-text.ts';
import { buildViewFamilies } from '../../src/report/metrics/view-families.ts';
import { checkReportShape } from './check-shape.ts';

// A renamed cause is listed under both names, so that consumers that match the former name keep working.

const troubled = makeTroubledView();
const [first = expect.fail('the view has a cause')] = troubled.causes;
const view = { ...troubled, causes: [{ ...first, cause: 'restart' as const }, first] };

test('JSON lists the former cause name last, with formerNameOf', () => {
  const report = JSON.parse(formatCheckJson(view, { failOn: 'critical' }));
  expect(checkReportShape(report)).toEqual([]);
  const [now, other, before] = report.causes;
  expect(report.causes).toHaveLength(3);
  expect([now.cause, other.cause]).toEqual(['restart', first.cause]);
  expect(before).toEqual({ ...now, cause: 'planned-restart', formerNameOf: 'restart' });
});

test('metrics include the former cause name', () => {
  const family = buildViewFamilies(view).find(({ name }) => name === 'etcdoc_cause_active');
  const names = family?.series.map(({ labels }) => labels.cause);
  expect(names).toEqual(['restart', first.cause, 'planned-restart']);
});

test('text shows a renamed cause once', () => {
  const text = formatCheckReport(view, { failOn: 'critical' });
  expect(text).toContain('[restart, ');
  expect(text).not.toContain('planned-restart');
});
