import { expect, test } from 'vitest';
import { describeCheckAlert, describePublicAlert } from '../../../src/model/alerts/alert-text.ts';
import { causeDefinitions } from '../../../src/model/causes/causes.ts';
import { nonAlertingChecks } from '../../../src/model/checks/checks.ts';
import { checkIds } from '../../../src/model/core/check-id.ts';
import { makeNotification, slowDiskCause } from '../../daemon/outputs/notifications.ts';

test('every check that alerts has a step of its own, and each step fits a label of /metrics', () => {
  const steps = checkIds.filter((id) => !nonAlertingChecks.includes(id)).map((id) => describeCheckAlert(id).step);
  expect(steps).not.toContain('Run etcdoc check.');
  const all = [...steps, ...causeDefinitions.flatMap(({ alertRemedy }) => alertRemedy ?? [])];
  expect(all.filter(({ length }) => length > 200)).toEqual([]);
});

test('a symptom gets the cause and the step of the check that points to it', () => {
  const symptom = makeNotification({ check: 'slow-apply', name: 'cp-2', cause: slowDiskCause });
  expect(describePublicAlert(symptom)).toEqual({
    summary: 'cp-2: requests take too long to apply. Cause: slow disk (cp-1).',
    step: describeCheckAlert('wal-fsync-p99').step,
  });
});

test('an uncertain cause says so, and its public text replaces the general one', () => {
  const publicText = { title: 'saturated host CPU', step: 'Move other work off the host' };
  const cause = { ...slowDiskCause, confidence: 'low', publicText } as const;
  expect(describePublicAlert(makeNotification({ cause }))).toEqual({
    summary: 'cp-1: WAL fsyncs are slow. Possible cause: saturated host CPU (cp-1).',
    step: publicText.step,
  });
});
