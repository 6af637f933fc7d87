import { describe, expect, test } from 'vitest';
import { pickFollower } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { addLearner, addMember, promote, removeMember } from '../../lab/cluster/membership.ts';
import { restart } from '../../lab/inject/signals.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { selectClusters, setUpLab } from './lab.ts';
import { getMemberRow, isClusterHealthy, listFindingKeys } from './view-queries.ts';

const lab = setUpLab();

describe.each(
  selectClusters([
    { members: 3, version: '3.5', tls: 'none' },
    { members: 5, version: '3.4', tls: 'mtls' },
  ]),
)('a cluster of $members ($version, $tls)', (options) => {
  test('shows a new learner and its promotion', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    const learner = await addLearner(cluster, 'late');
    await watched.expectView((view) => {
      expect(isClusterHealthy(view, options.members + 1)).toBe(true);
      expect(getMemberRow(view, 'late')).toMatchObject({ role: 'learner', health: 'ok', access: 'full' });
      // A learner has no vote, so quorum is unchanged.
      expect(view.quorum.voters).toBe(options.members);
      expect(listFindingKeys(view)).toContain('learner late');
      expect(countMembershipEvents(view, learner)).toBeGreaterThan(0);
    });
    const before = countMembershipEvents(watched.latest(), learner);

    await promote(cluster, learner);
    await watched.expectView((view) => {
      expect(view.quorum).toMatchObject({ voters: options.members + 1, canLose: (options.members - 1) / 2 });
      expect(listFindingKeys(view)).not.toContain('learner late');
      expect(countMembershipEvents(view, learner)).toBeGreaterThan(before);
    });
  });

  test('tracks the removal of one member and the addition of another', async () => {
    const cluster = await lab.cluster(options);
    const watched = await lab.watch(cluster);
    const leaving = await pickFollower(cluster);
    await removeMember(cluster, leaving);
    await watched.expectView((view) => {
      expect(view.members.map(({ id }) => id)).not.toContain(leaving.id);
      expect(view.quorum).toMatchObject({ state: 'ok', voters: options.members - 1 });
      expect(countMembershipEvents(view, leaving)).toBe(1);
    });
    const joining = await addMember(cluster, 'new', { start: false });
    await watched.expectView((view) => {
      expect(getMemberRow(view, joining.id.slice(0, 8))).toMatchObject({ role: 'unstarted', health: 'UNSTARTED' });
      expect(view.quorum).toMatchObject({ state: 'ok', voters: options.members, healthy: options.members - 1 });
    });
    await restart(cluster, joining);
    const well = await watched.untilView('all well', (view) => isClusterHealthy(view, options.members));
    expect(getMemberRow(well, 'new')).toMatchObject({ id: joining.id, health: 'ok' });
    // A removed member must not be reported as crashed.
    expect(well.alerts.filter(({ subject, clearedAt }) => subject === leaving.id && !clearedAt)).toEqual([]);
  });
});

const countMembershipEvents = ({ events }: ClusterView, { id }: LabMember): number =>
  events.filter(({ category, subject }) => category === 'membership' && subject === id).length;
