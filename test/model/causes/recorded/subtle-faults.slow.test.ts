import { join } from 'node:path';
import { expect, test } from 'vitest';
import { watchSamples } from '../../../../lab/samples/watch-recording.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { planRescue } from '../../../../src/model/actions/rescue.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';

const replay = async (name: string) =>
  (
    await watchSamples(
      readSamples(join(import.meta.dirname, `../../../fixtures/recordings/faults/${name}.ndjson.gz`)),
      'screen',
    )
  ).views;

test.each([
  ['defrag-by-cron', /is being defragmented/, /^Wait for it/, /NO WRITES|client port|MTU/],
  ['snapshot-loop', /needs a snapshot of 19M, but sending it keeps failing/, /proxy or tunnel/, /firewall/],
  ['login-per-request', /^m1 is busy with password logins/, /reuse the token/, /slow disk|network/],
  ['quota-differs', /smaller quota \(32M\).* is full/, /--quota-backend-bytes=134217728/, /rescue/],
  ['learner-gets-no-entry', /^Learner m4 has not caught up\.$/, /logs/, /powered off|Kill|up: .*MTU/],
  [
    'disk-stalls',
    /^m1 works now, but its fsync stalled 3 times, most recently/,
    /Move other I\/O/,
    /too few members|MTU/,
  ],
  [
    'floating-address',
    /^The certificate of cp-2 is served at .*, the address of cp-1/,
    /ip -brief/,
    /renew|regenerate/i,
  ],
  ['reset-controller', /^A separate cluster responds at the address of h1/, /original data/, /certificate|firewall/],
  ['defrag-at-start', /does not serve clients yet/, /etcdoc check/, /its peers|[Rr]estart|Kill/],
  ['slow-leader', /^Reads are slow\.$/, /etcdoc check/, /^cp-[12]/],
])('%s: the cause is the headline, and wrong advice never appears', async (name, headline, firstStep, wrong) => {
  const diagnoses = (await replay(name)).map(getDiagnosis);
  expect(formatStep(diagnoses.findLast((one) => headline.test(one.headline))?.do[0] ?? '')).toMatch(firstStep);
  const texts = new Set(diagnoses.flatMap((one) => [one.badge.label, one.headline, ...one.do.map(formatStep)]));
  expect([...texts].filter((text) => wrong.test(text))).toEqual([]);
});

test('a member that shuts down is not blamed on a firewall', async () => {
  const headlines = (await replay('graceful-stop')).map((view) => getDiagnosis(view).headline);
  expect([...new Set(headlines)].slice(1)).toEqual(['cp-3 is shutting down.', 'cp-3 is down.']);
});

test('rescue refuses when only a larger quota can help', async () => {
  const plans = (await replay('quota-differs')).slice(-1).map((view) => planRescue(view));
  expect(plans).toMatchObject([{ reason: expect.stringContaining('smaller quota') }]);
});

test('the waits of a member at its CPU limit are not blamed on its disk, also after the limit is removed', async () => {
  const headlines = (await replay('cpu-limit-on-field-disks')).map((view) => getDiagnosis(view).headline);
  for (const name of ['cp-1', 'cp-2', 'cp-3'])
    expect(headlines).toContainEqual(expect.stringMatching(new RegExp(`^${name} (is starved of CPU|responds slowly)`)));
  // In one sample, the member does not run at all, so the kernel counts no throttling.
  expect(headlines.filter((headline) => /slow disk|commits slowly/.test(headline)).length).toBeLessThanOrEqual(1);
});
