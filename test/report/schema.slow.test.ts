import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { makeTroubledView } from '../../lab/samples/views.ts';
import { formatCheckJson } from '../../src/report/check-json.ts';
import { buildCheckJsonSchema } from '../../src/report/schema/check-v1.ts';
import { replayFixture } from '../model/timeline/replay-timeline.ts';
import { checkPublishedSchemas, checkReportShape, publishedSchema } from './check-shape.ts';

const from = { etcdoc: '1.2.3', host: 'cp-1', asked: ['http://a:2379'], recorded: false, samples: 2, rules: 'etcdoc' };
const report = JSON.parse(formatCheckJson(makeTroubledView(), { failOn: 'critical', from }));
const [member] = report.members;

describe('the published schema', () => {
  test('matches the program: npm run generate', () => expect(publishedSchema).toEqual(buildCheckJsonSchema()));

  test('is in the package', () => {
    const { files } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
    expect(files).toContain('schema');
  });

  test('accepts a report', () => expect(checkReportShape(report)).toEqual([]));

  test('describes every field during node maintenance, with writers', async () => {
    const monitor = await replayFixture('maintenance/node-maintenance');
    const view = monitor.latest ?? expect.fail('no view');
    const report = JSON.parse(formatCheckJson(view, { failOn: 'critical', from }));
    expect(report).toMatchObject({ diagnosis: { goOn: { word: 'WAIT' } }, writes: { writers: expect.any(Array) } });
    expect(checkReportShape(report)).toEqual([]);
  });

  test.each([
    ['an id that is a number', { cluster: { ...report.cluster, id: 9 } }, 'cluster.id'],
    ['a term that is a number', { cluster: { ...report.cluster, term: 2 } }, 'cluster.term'],
    ['a verdict nobody knows', { verdict: 'fine' }, 'verdict'],
    ['an exit code that is none', { exitCode: 2 }, 'exitCode'],
    [
      'a reading without value',
      { members: [{ ...member, readings: { keys: { unit: 'count', level: 'ok' } } }] },
      'members',
    ],
    ['a finding with a value in words', { findings: [{ ...report.findings[0], value: '3 ms' }] }, 'findings.0.value'],
    ['no causes', { causes: undefined }, 'causes'],
    ['a moment without its zone', { at: '2026-11-21 14:00' }, 'at'],
  ])('rejects %s', (_, fault, path) => {
    expect(checkPublishedSchemas({ ...report, ...fault }).join('\n')).toContain(path);
  });

  test('allows additions from later releases, unlike the strict test schema', () => {
    expect(checkPublishedSchemas({ ...report, added: 1 })).toEqual([]);
    expect(checkReportShape({ ...report, added: 1 })).not.toEqual([]);
    expect(checkReportShape({ ...report, findings: [{ ...report.findings[0], check: 'made-up' }] })).toEqual([
      'made-up: no such name',
    ]);
  });
});
