import { expect, test } from 'vitest';
import { makePage } from '../../../lab/samples/samples.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { makeSlowPage, simulateView } from '../causes/views.ts';

/** The diagnosis while b reboots and an fsync on c takes `fsyncSeconds`. */
function diagnoseReboot(fsyncSeconds?: number) {
  const view = simulateView(40, (at) => ({
    b: { node: { cordoned: at >= 10 }, ...(at >= 20 && { status: false, page: false, error: 'refused' }) },
    c: { node: { cordoned: false }, page: fsyncSeconds ? makeSlowPage(at, fsyncSeconds, 0.004) : makePage(at) },
  }));
  return getDiagnosis(view);
}

test('a planned reboot alone has the headline', () => {
  expect(diagnoseReboot()).toMatchObject({
    badge: { label: 'MAINTENANCE' },
    headline: expect.stringMatching(/^b is rebooting as planned/),
  });
});

test('the problem that makes a planned reboot AT RISK follows it in the headline', () => {
  expect(diagnoseReboot(0.016)).toMatchObject({
    badge: { label: 'AT RISK' },
    headline: 'b is rebooting. c has a slow disk.',
    others: [{ id: 'planned-reboot' }],
    goOn: { word: 'WAIT' },
  });
});
