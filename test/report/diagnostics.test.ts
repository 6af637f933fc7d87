import { describe, expect, test } from 'vitest';
import { makeHealthyView, makeLatestView, makeTroubledView } from '../../lab/samples/views.ts';
import { assessCluster, getDiagnosticsExitCode } from '../../src/model/summary/verdict.ts';
import {
  formatDiagnosticJson,
  formatDiagnosticList,
  formatDiagnosticResult,
} from '../../src/report/diagnostic-report.ts';
import { formatNoSample, formatNoSampleJson } from '../../src/report/no-sample.ts';
import { toDiagnosticResult } from '../../src/tools/diagnostics/diagnostic.ts';
import { diagnosticEntries } from '../../src/tools/diagnostics/diagnostics.ts';
import { checkReportShape } from './check-shape.ts';

const result = {
  id: 'health',
  level: 'critical' as const,
  headline: 'm2\x1b[2J: not healthy',
  table: {
    columns: ['MEMBER', 'READ'],
    rows: [
      ['m1', '4 ms'],
      ['m2\r', '-'],
    ],
  },
  steps: ['a note'],
  data: [{ seconds: 0.004 }],
};

describe('a result', () => {
  test('as text has the sanitized verdict, evidence and notes', () => {
    expect(formatDiagnosticResult(result)).toBe(
      'CRIT health: m2\\x1b[2J: not healthy\nMEMBER  READ\nm1      4 ms\nm2\\x0d     -\n- a note\n',
    );
  });

  test('as JSON holds the numbers', () => {
    expect(JSON.parse(formatDiagnosticJson([result], 0, 1))).toMatchObject({
      schema: 'etcdoc.diagnose/v1',
      at: '1970-01-01T00:00:00.000Z',
      exitCode: 1,
      results: [{ id: 'health', verdict: 'critical', data: [{ seconds: 0.004 }] }],
    });
  });

  test('as JSON has its keys in a fixed order, each command on one line, and no document', () => {
    const step = { where: 'on m1', command: 'iostat -x 1', remark: 'await' };
    const report = { ...result, steps: ['a note', step], document: 'a: 1\n', isIncomplete: true };
    const [entry] = JSON.parse(formatDiagnosticJson([report], 0, 1)).results;
    expect(Object.keys(entry)).toEqual(['id', 'verdict', 'isIncomplete', 'summary', 'table', 'notes', 'data']);
    expect(entry.notes).toEqual(['a note', 'on m1: iostat -x 1  # await']);
  });

  test('list names each diagnostic once, unless it is hidden', () => {
    for (const { id, isHidden } of diagnosticEntries)
      expect(
        formatDiagnosticList(diagnosticEntries)
          .split('\n')
          .filter((line) => line.startsWith(`${id} `)),
      ).toHaveLength(isHidden ? 0 : 1);
  });
});

describe('the verdict', () => {
  test('of views', () => {
    expect(assessCluster(makeHealthyView())).toEqual({ verdict: 'healthy', exitCode: 0 });
    expect(assessCluster(makeTroubledView())).toEqual({ verdict: 'unhealthy', exitCode: 1 });
    expect(assessCluster(undefined)).toEqual({ verdict: 'unknown', exitCode: 3 });
    expect(assessCluster(makeLatestView(() => ({ a: { status: false } })))).toEqual({
      verdict: 'unknown',
      exitCode: 3,
    });
    const findings = makeHealthyView().findings.concat(
      makeTroubledView().findings.filter(({ severity }) => severity === 'warning'),
    );
    expect(findings.length).toBeGreaterThan(0);
    expect(assessCluster({ ...makeHealthyView(), findings })).toEqual({ verdict: 'degraded', exitCode: 0 });
    expect(assessCluster({ ...makeHealthyView(), findings }, 'warning')).toEqual({ verdict: 'degraded', exitCode: 1 });
  });

  test.each(['auth', 'address', 'local'] as const)(
    'is unknown if one voter is hidden by an error of kind %s',
    (error) => {
      const hidden = { status: false, page: false, error } as const;
      const view = makeLatestView(() => ({ a: {}, b: {}, c: hidden }));
      expect(assessCluster(view)).toEqual({ verdict: 'unknown', exitCode: 3 });
      expect(assessCluster(makeLatestView(() => ({ a: {}, b: {}, c: { ...hidden, learner: true } }))).exitCode).toBe(0);
    },
  );

  test.each([
    [['ok', 'warning'] as const, 'critical' as const, 0],
    [['ok', 'warning'] as const, 'warning' as const, 1],
    [['unknown', 'critical'] as const, 'critical' as const, 1],
    [['unknown', 'unknown'] as const, 'critical' as const, 3],
    [['unknown', 'ok'] as const, 'warning' as const, 3],
    [['unknown', 'warning'] as const, 'critical' as const, 3],
    [['unknown', 'warning'] as const, 'warning' as const, 1],
  ])('for diagnostic levels %j with --fail-on %s is %i', (levels, failOn, code) =>
    expect(
      getDiagnosticsExitCode(
        levels.map((level) => ({ level })),
        failOn,
      ),
    ).toBe(code),
  );

  test.each([
    ['ok', 'UNKNOWN logs: text\n', 3],
    ['warning', 'WARN logs (incomplete): text\n', 3],
    ['critical', 'CRIT logs: text\n', 1],
  ] as const)('for an incomplete result that is otherwise %s agrees with the text', (level, text, code) => {
    const result = toDiagnosticResult('logs', { level, isIncomplete: true, headline: 'text', steps: [], data: null });
    expect([formatDiagnosticResult(result), getDiagnosticsExitCode([result])]).toEqual([text, code]);
  });
});

test('a check without a sample still matches the schema', () => {
  const from = { etcdoc: '1.2.3', host: 'h', asked: ['http://a:2379'], recorded: false, samples: 0, rules: 'etcdoc' };
  expect(checkReportShape(JSON.parse(formatNoSampleJson({ at: 0, windowSeconds: 5, from })))).toEqual([]);
  expect(formatNoSample({ at: 0, windowSeconds: 5, from })).toBe(
    'UNKNOWN: timed out waiting for a sample from http://a:2379\n1970-01-01T00:00:00Z  etcdoc 1.2.3 on h: asked http://a:2379, 0 samples, window 5 s\n',
  );
  const recorded = { ...from, asked: ['x.ndjson'], recorded: true };
  expect(formatNoSample({ at: 0, windowSeconds: 5, from: recorded })).toMatch(
    /^UNKNOWN: x.ndjson contains no sample\n/,
  );
});
