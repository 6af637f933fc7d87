import { describe, expect, test } from 'vitest';
import { makePage, sampleCluster } from '../../../../lab/samples/samples.ts';
import { findAdvisories } from '../../../../src/model/releases/advisories.ts';
import { listFindingsFor } from '../check-findings.ts';

const at = (b: string) => listFindingsFor('version-skew', [sampleCluster(0, { b: { status: { version: b } } })]);

test('one minor apart is an upgrade, more is a mistake', () => {
  expect(at('3.5.16')).toEqual([]);
  expect(at('3.6.1')).toMatchObject([{ severity: 'info' }]);
  expect(at('3.4.23')).toMatchObject([
    { severity: 'info', text: 'members run 3.4.23, 3.5.16: an upgrade or downgrade is in progress' },
  ]);
  expect(at('3.7.0')).toMatchObject([{ severity: 'warning' }]);
  expect(at('4.0.0')).toMatchObject([{ severity: 'warning' }]);
});

describe('version-advisory', () => {
  const runs = (...versions: readonly string[]) => [
    sampleCluster(
      0,
      Object.fromEntries(versions.map((version, at) => ['abc'[at] ?? '', { status: { version }, page: makePage(0) }])),
    ),
  ];
  test('releases that are known to be bad', () => {
    expect(listFindingsFor('version-advisory', runs('3.5.1'))).toMatchObject([
      { severity: 'critical', subjectName: 'a', source: expect.stringContaining('2022-04-20') },
    ]);
    expect(listFindingsFor('version-advisory', runs('3.5.5'))).toMatchObject([{ severity: 'warning' }]);
    expect(listFindingsFor('version-advisory', runs('3.4.21'))).toMatchObject([{ severity: 'warning' }]);
    expect(listFindingsFor('version-advisory', runs('3.4.23', '3.5.6', '3.6.14'))).toMatchObject([
      { subjectName: 'a' },
      { subjectName: 'b' },
    ]);
    for (const good of ['3.4.22', '3.4.23', '3.5.6', '3.5.16', '3.6.0', '3.7.1'])
      expect(listFindingsFor('version-advisory', runs(good, good, good))).toEqual([]);
  });
  test('3.5 before 3.5.26 is flagged only when mixed with 3.6', () => {
    expect(findAdvisories('3.5.25', ['3.5.25'])).toEqual([]);
    expect(findAdvisories('3.5.25', ['3.5.25', '3.6.1'])).toHaveLength(1);
    expect(findAdvisories('3.5.19', ['3.5.19', '3.6.1'])).toHaveLength(2);
    expect(findAdvisories('3.5.26', ['3.5.26', '3.6.1'])).toEqual([]);
    expect(findAdvisories('3.5.25', ['3.5.25', '3.5.26'])).toEqual([]);
    expect(findAdvisories('3.6.10', ['3.6.10', '3.7.4'])).toMatchObject([{ severity: 'warning' }]);
    expect(findAdvisories('3.6.11', ['3.6.11', '3.7.4'])).toEqual([]);
  });
});
