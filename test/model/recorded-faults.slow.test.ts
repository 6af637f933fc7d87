import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import type { CheckId } from '../../src/model/core/check-id.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterView, HealthLabel, MemberView } from '../../src/model/view/view.ts';

// Tests on live clusters only wait for the id of a fault. Recordings do not depend on the machine, so the delays, the
// complete lists and the wording are asserted here.

/** The disks of the recorded machine were slow by etcd's thresholds even without a fault. */
const slowDisk = { warning: 0.128, critical: 5 };

async function replay(fixture: string): Promise<ClusterView[]> {
  const thresholds = { metrics: { walFsyncP99: slowDisk, backendCommitP99: slowDisk } };
  const monitor = createMonitor({ windowSeconds: 10, thresholds });
  const views: ClusterView[] = [];
  for await (const sample of readSamples(join(import.meta.dirname, '../fixtures/recordings', `${fixture}.ndjson.gz`)))
    views.push(monitor.push(sample));
  return views;
}

const hasFinding = (view: ClusterView, id: CheckId) => view.findings.some(({ check }) => check === id);
const listHealth = (view: ClusterView | undefined) => view?.members.map(({ health }) => health);

type RawSample = MemberView['sample'];
const isRefused = ({ statusError }: RawSample) => statusError?.kind === 'refused';
const hasTimedOut = ({ statusError }: RawSample) => statusError?.kind === 'timeout';
const hasNoLeader = ({ status }: RawSample) => status !== undefined && status.leaderId === undefined;
const hasAlarm = ({ status }: RawSample) => status?.errors.join().includes('NOSPACE') === true;

describe('the first sample that contains a fault reports it', () => {
  test.each<[string, CheckId, (sample: RawSample) => boolean, HealthLabel[]]>([
    ['basics/member-killed', 'member-down', isRefused, ['DOWN', 'ok', 'ok']],
    ['basics/hung', 'member-down', hasTimedOut, ['HUNG', 'ok', 'ok']],
    ['basics/quorum-lost-and-regained', 'quorum-margin', isRefused, ['DOWN', 'DOWN', 'UNKNOWN']],
    ['basics/quorum-lost-and-regained', 'quorum-lost', hasNoLeader, ['DOWN', 'DOWN', 'NOLEADER']],
    ['basics/nospace', 'alarm-nospace', hasAlarm, ['NOSPACE', 'NOSPACE', 'NOSPACE']],
    ['basics/learner', 'learner', ({ learner }) => learner, ['ok', 'ok', 'ok', 'ok']],
    ['faults/partition-healed', 'quorum-margin', hasNoLeader, ['ok', 'NOLEADER', 'ok']],
  ])('%s: %s', async (fixture, check, hasFault, health) => {
    const views = await replay(fixture);
    const first = views.findIndex(({ members }) => members.some(({ sample }) => hasFault(sample)));
    expect(first).toBeGreaterThan(0);
    expect(views.findIndex((view) => hasFinding(view, check))).toBe(first);
    expect(listHealth(views[first])).toEqual(health);
  });
});

test.each<[string, CheckId, (sample: RawSample) => boolean, HealthLabel[]]>([
  ['basics/member-killed', 'member-down', isRefused, ['RESTARTED', 'ok', 'ok']],
  ['basics/quorum-lost-and-regained', 'quorum-lost', isRefused, ['RESTARTED', 'RESTARTED', 'ok']],
  ['basics/nospace', 'alarm-nospace', hasAlarm, ['ok', 'ok', 'ok']],
])('%s: the first sample after the fault has no %s', async (fixture, check, hasFault, health) => {
  const views = await replay(fixture);
  const last = views.findLastIndex(({ members }) => members.some(({ sample }) => hasFault(sample)));
  expect(views.findLastIndex((view) => hasFinding(view, check))).toBe(last);
  expect(listHealth(views[last + 1])).toEqual(health);
});

test('a slow disk is reported within two samples, and only for its own member', async () => {
  const views = await replay('faults/slow-disk-follower');
  const first = views.findIndex((view) => hasFinding(view, 'backend-commit-p99'));
  const beyond = views.findIndex(
    ({ members }) => (members[0]?.readings.backendCommitP99.value ?? 0) > slowDisk.warning,
  );
  expect(first - beyond).toBeOneOf([0, 1]);
  expect(listHealth(views[first])).toEqual(['SLOW', 'ok', 'ok']);
});

test('a healthy cluster is complete in its first sample, and a leader change is counted once', async () => {
  const views = await replay('basics/five-members');
  expect(views[0]).toMatchObject({
    quorum: { state: 'ok', voters: 5, healthy: 5, needed: 3, canLose: 2 },
    freshness: { state: 'complete' },
    findings: [],
  });
  expect(views[0]?.members.map(({ role }) => role)).toEqual(['leader', 'follower', 'follower', 'follower', 'follower']);
  expect(views.at(-1)?.leader).toMatchObject({ changes: 1, last: { from: 'cp-1', to: 'cp-2' } });
});

/** The event log of a recording, oldest first. */
async function formatEvents(fixture: string): Promise<string[]> {
  const events = (await replay(fixture)).at(-1)?.events ?? [];
  return events.toReversed().map(({ kind, subjectName, text }) => `  ${kind} ${subjectName ?? 'cluster'}: ${text}`);
}

/** The first text of a finding, with the headline of the cause that explains it. */
async function formatFinding(fixture: string, id: CheckId): Promise<string[]> {
  const view = (await replay(fixture)).find((one) => hasFinding(one, id)) ?? expect.fail(`no ${id} in ${fixture}`);
  const finding = view.findings.find(({ check }) => check === id);
  const causes = view.causes.filter(({ because }) => because.includes(id));
  const trouble = view.members.find((member) => member.problem !== undefined)?.problem;
  return [finding?.text, ...causes.map(({ headline }) => headline), trouble].flatMap((text) =>
    text ? `  ${text}` : [],
  );
}

test('the event logs and findings are worded as in the golden file', async () => {
  const lines: string[] = [];
  for (const fixture of [
    'basics/member-killed',
    'basics/hung',
    'basics/quorum-lost-and-regained',
    'basics/nospace',
    'basics/learner',
    'basics/rolling-upgrade-3.4-3.5',
    'faults/member-added',
    'faults/slow-disk-follower',
  ])
    lines.push(fixture, ...(await formatEvents(fixture)));
  for (const [fixture, check] of [
    ['basics/nospace', 'alarm-nospace'],
    ['faults/never-started-learner', 'member-unstarted'],
    ['faults/force-new-cluster', 'unlisted-endpoint'],
    ['faults/hung-disk', 'no-new-entry'],
    ['faults/refused-requests', 'requests-refused'],
  ] as const)
    lines.push(`${fixture} ${check}`, ...(await formatFinding(fixture, check)));
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../goldens/recorded-faults.txt');
});
