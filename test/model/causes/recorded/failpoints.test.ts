import { expect, test } from 'vitest';
import { formatUtcTime, watchSamples } from '../../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';

// Release 0.18 recorded these on three etcd 3.6 members with failpoints, so they have few reads. cp-3 has the fault.
test.each([
  ['apply-stuck', '12:18:44', '12:19:07', /^cp-3 has stopped applying entries, so its clients wait\./],
  ['watch-stalled', '12:37:10', '12:37:27', /^cp-\d: watches have been behind for 1m/],
  ['leader-crashes', '12:38:55', '12:39:06', /^cp-3 is unreachable/],
  ['leader-commits-slowly', '12:21:00', '12:21:22', /^cp-3 commits slowly.* but can be slow through cp-3\.$/],
  ['snapshot-install-stuck', '12:58:46', '12:58:55', /^cp-3 is not catching up\. /],
])('%s is named from %s to %s', async (name, from, to, lines) => {
  const { views } = await watchSamples(readSamples(`test/fixtures/failpoints/${name}.ndjson.gz`), 'screen');
  const during = views.filter(({ at }) => formatUtcTime(at) >= from && formatUtcTime(at) <= to).map(getDiagnosis);
  expect(during.length).toBeGreaterThan(3);
  for (const { headline, effect } of during) expect(`${headline} ${effect}`).toMatch(lines);
});
