import { expect, test } from 'vitest';
import { listForms } from '../../../src/model/core/message.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { formatMemberTable } from '../../../src/report/table.ts';
import { makeView, planAll, simulateSamples } from '../causes/views.ts';
import { simulateReboots } from './rolling-reboot.ts';

const reboot = { cordoned: 6, drained: 12, down: 16, back: 24, uncordoned: 30 };

test.each(['abc', 'abcde', 'abcdefg'])('every form of WAIT covers all of %s that must stay up', (names) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  const hour = { ...Object.fromEntries([...names].map((name) => [name, {}])), b: reboot };
  const waits = simulateReboots(34, hour).flatMap((sample) => {
    const { goOn } = getDiagnosis(monitor.push(sample));
    // On the narrowest screens, the reason for a wait or the operator's step replaces the names.
    return goOn?.word === 'WAIT' ? listForms(goOn).filter((form) => form === goOn.text || form.includes('Keep')) : [];
  });
  expect(waits.join()).toContain('until b');
  for (const form of waits) {
    const kept = /Keep (.+?) up/.exec(form)?.[1] ?? expect.fail(form);
    if (kept === 'the others' || kept === 'all nodes') continue;
    expect(kept.split(/, | and /), form).toEqual(expect.arrayContaining([...names.replace('b', '')]));
  }
});

test('the table calls a member hung only if its reboot is not planned', () => {
  const planned = makeView(simulateReboots(22, { b: { ...reboot, hangs: true } }));
  expect(formatMemberTable(planned)).toMatch(/^b +\S+ +REBOOTING /m);
  expect(planned.members[1]?.health).toBe('HUNG');
  expect(formatMemberTable(makeView(simulateReboots(22, { b: { down: 16, hangs: true } })))).toMatch(/^b +\S+ +HUNG /m);
});

test('a Kubernetes cluster without writes is not called idle', () => {
  const samples = simulateSamples(
    20,
    planAll(() => ({ status: { raftIndex: 1000n } })),
  );
  const view = makeView(samples.map((sample) => ({ ...sample, controlPlane: { readAt: sample.at, leases: [] } })));
  expect(assessDrains(view)[1]).toMatchObject({
    answer: 'unknown',
    brief: 'Kubernetes is not writing, disks not verified',
  });
});
