import { expect, test } from 'vitest';
import {
  assessDrains,
  type DrainAssessment,
  describeHeldVoters,
  getDrain,
  summarizeSafeToStop,
} from '../../../src/model/maintenance/can-drain.ts';
import { findCordonConflict, findRebootBlocker, listPlannedAbsences } from '../../../src/model/maintenance/cordons.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { makeView } from '../causes/views.ts';
import { buildSamples, buildView, type Cluster, fiveMembers, type MemberState, memberStates } from './member-states.ts';

function formatDrain({ label, answer, blockers, secondsLeft, isTransient, ignorable }: DrainAssessment): string {
  const words = [
    ...blockers.map(({ id }) => id.trim()),
    secondsLeft !== undefined && `${Math.round(secondsLeft)}s`,
    blockers.length > 0 && !isTransient && 'lasting',
    ...ignorable.map((reason) => `--ignore=${reason}`),
  ];
  return [label, answer, ...words.filter(Boolean)].join(' ');
}

function formatDecisions(view: ClusterView): string[] {
  const [, b] = view.members;
  const conflict = findCordonConflict(view);
  const held = describeHeldVoters(view, b?.id);
  return [
    assessDrains(view).slice(0, 3).map(formatDrain).join(' | '),
    summarizeSafeToStop(view).text,
    ...(held === undefined ? [] : [`held: ${held}`]),
    ...(conflict === undefined ? [] : [`${conflict.text}. ${conflict.remedy}`]),
    ...listPlannedAbsences(view).map((one) => `${one.label} reboots: ${findRebootBlocker(view, one) ?? 'spared'}`),
  ].map((line) => `  ${line}`);
}

test('the decisions for each state of a follower, and for each second state during maintenance', async () => {
  const seconds: MemberState[] = ['cordoned', 'rebooting', 'crashed', 'stalled', 'nodeNotReady', 'learner'];
  const clusters: Cluster[] = [
    ...Object.keys(memberStates).map((b) => ({ b: b as MemberState })),
    ...(['cordoned', 'rebooting'] as const).flatMap((b) => seconds.map((c) => ({ b, c }))),
    { b: 'justStarted', c: 'slow' },
    { a: 'cordoned', b: 'cordoned', c: 'cordoned' },
  ];
  const lines = clusters.flatMap((cluster) =>
    [{}, fiveMembers].flatMap((more) => [
      `${more === fiveMembers ? 5 : 3} members, ${Object.entries(cluster).flat().join(' ')}`,
      ...formatDecisions(buildView({ ...cluster, ...more })),
    ]),
  );
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('goldens/decision-table.txt');
});

test('getDrain answers for the member that it is asked about', () => {
  const view = buildView({ b: 'crashed' });
  expect(view.members.map((member) => getDrain(view, member).answer)).toEqual(['no', 'yes', 'no']);
});

test.each([
  ['has a node that is still being read', { node: undefined, nodePending: true }, 'unknown'],
  ['has no node', { node: undefined }, 'yes'],
])('the answer for a member if another voter %s', (_, change, answer) => {
  const samples = buildSamples({}).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => (member.name === 'b' ? { ...member, ...change } : member)),
  }));
  expect(assessDrains(makeView(samples))[2]?.answer).toBe(answer);
});

test('the summary names no member as safe while a node is encrypted or writes are waiting', () => {
  const view = buildView({});
  const members = view.members.map((one, index) => ({
    ...one,
    sample: { ...one.sample, isNodeEncrypted: index === 1 },
  }));
  expect(summarizeSafeToStop(view).text).toMatch(/^Safe/);
  expect(summarizeSafeToStop({ ...view, members }).text).not.toMatch(/^Safe/);
  expect(summarizeSafeToStop({ ...view, isLeaderWorking: false }).text).not.toMatch(/^Safe/);
});
