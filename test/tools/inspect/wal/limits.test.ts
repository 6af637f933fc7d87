import { expect, test } from 'vitest';
import type { WalRecordSpec } from '../../../../lab/files/write-wal.ts';
import { inspectPath } from '../../../../src/tools/inspect/inspect.ts';
import { assessInspection } from '../../../../src/tools/inspect/model/assess.ts';
import { formatInspectReport } from '../../../../src/tools/inspect/report/inspect-report.ts';
import { makeTempDirectory } from '../../diagnostics/log-files.ts';
import { makeDataDirectory, makePutEntries } from '../data-directory.ts';

async function inspectWal(records: readonly WalRecordSpec[]) {
  const path = makeDataDirectory(makeTempDirectory({}), { applied: 1, files: [records] });
  const inspection = (await inspectPath(path)) ?? expect.fail('no inspection');
  return { inspection, assessment: assessInspection(inspection) };
}

test.each([
  [3, '3 terms in this WAL'],
  [1001, 'at least 1000 terms in this WAL'],
])('describes %i terms', async (length, text) => {
  const file = await inspectWal(Array.from({ length }, (_, at) => makePutEntries(at + 1, at + 1, at + 1)).flat());
  const report = formatInspectReport(file, { verbose: false });
  expect(/(?:at least )?\d+ terms in this WAL/.exec(report.replace(/\s+/g, ' '))?.[0]).toBe(text);
});

test('keeps the newest gaps, which decide whether etcd starts', async () => {
  const { inspection } = await inspectWal(
    Array.from({ length: 120 }, (_, at) => makePutEntries(2 * at + 1, 2 * at + 1)).flat(),
  );
  expect(inspection).toHaveProperty('member.log.gaps.99', { from: 238, to: 238 });
});
