import { expect, test } from 'vitest';
import { parseSavedFiles } from '../../../src/tools/inspect/saved/parse-file.ts';

test.each([
  [50, []],
  [60, ['line 2 has more than 50 JSON documents']],
])('reports a gap only if it skips some of %i responses in one line', (count, reasons) => {
  const text = `$ curl http://127.0.0.1:2379/health\n${'{"health":"true","reason":""}'.repeat(count)}\n`;
  const records = parseSavedFiles([{ name: 'health.txt', text }]);
  expect(records.flatMap((record) => (record.kind === 'gap' ? record.reason : []))).toEqual(reasons);
});
