import { expect, test } from 'vitest';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { listGateProblems } from '../../../src/model/maintenance/gates.ts';
import { assessUpgrade } from '../../../src/model/maintenance/upgrade/gate.ts';
import type { NextStartSample } from '../../../src/model/sample/next-start.ts';
import { makeView } from '../causes/views.ts';
import { buildSamples } from './member-states.ts';

/** Member b was started with --force-new-cluster. */
function makeForcedView(nextStart: NextStartSample | undefined, isChecked = true) {
  const change = { flags: { forcesNewCluster: true }, host: { upSeconds: 1, nextStart } };
  const samples = buildSamples({}).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => (member.name === 'b' ? { ...member, ...change } : member)),
  }));
  return makeView(samples, isChecked ? {} : { thresholds: { checks: { 'force-new-cluster': false } } });
}

test('a leftover setting blocks every drain and the upgrade, even if muted, but not a recovery', () => {
  const view = makeForcedView({ forced: { kind: 'flag', file: '/etc/a.conf', isInUnit: true } }, false);
  const remedy = 'remove the setting --force-new-cluster from /etc/a.conf, then run systemctl daemon-reload';
  expect(assessDrains(view)).toMatchObject(Array(3).fill({ answer: 'no', first: [remedy] }));
  const { reasons } = assessUpgrade(view, '3.6', { evidence: undefined });
  expect(reasons).toContainEqual(expect.objectContaining({ id: 'restart-risk', answer: 'no', remedy }));
  expect([...listGateProblems(view, 'membership'), ...listGateProblems(view, 'removal')]).toEqual([]);
});

test('corrected settings overrule the command line, and unread ones do not', () => {
  expect(listGateProblems(makeForcedView({}), 'drain')).toEqual([]);
  expect(makeForcedView({}).findings).toEqual([]);
  expect(listGateProblems(makeForcedView(undefined), 'drain')).toMatchObject([{ answer: 'unknown' }]);
});
