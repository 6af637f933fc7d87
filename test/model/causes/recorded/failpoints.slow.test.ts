import { expect, test } from 'vitest';
import { readTruth, runFiles } from '../../../../lab/oracle/truth.ts';
import { watchSamples } from '../../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';

const run = 'test/fixtures/recordings/compound-faults/failpoints';
const { faults } = readTruth(run);
const { views } = await watchSamples(readSamples(`${run}/${runFiles.recording}`), 'screen');

test.each([
  ['beforeApplyOneEntryNormal=1*sleep(24000)', /^MEMBER has stopped applying entries, so its clients wait\./],
  ['beforeSendWatchResponse=1*sleep(130000)', /^MEMBER: watches have been behind for 1m/],
  ['afterCommit=sleep(500)', /^MEMBER commits slowly.* but can be slow through MEMBER\.$/],
  ['applyBeforeOpenSnapshot=1*sleep(24000)', /^MEMBER is (starting|not responding).* If one more voter fails/],
])('the failpoint %s is named in its last ten seconds', (failpoint, lines) => {
  const { members, removedAt } = faults.find(({ detail }) => detail === failpoint) ?? expect.fail();
  const during = views.filter(({ at }) => at > removedAt - 12_000 && at < removedAt - 2000).map(getDiagnosis);
  expect(during.length).toBeGreaterThan(3);
  for (const { headline, effect } of during)
    expect(`${headline} ${effect}`.replaceAll(members.join(), 'MEMBER')).toMatch(lines);
});
