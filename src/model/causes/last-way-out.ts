import { formatInteger, joinNames, namesOf, plural } from '../basics/format.ts';
import { isGiven, type Optional, remarked, type Step, saidBefore } from '../basics/step.ts';
import { shellWord } from '../commands/command-line.ts';
import { isLearner } from '../sample/access.ts';
import { compareVersions } from '../sample/versions.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, type Detailed, detail } from './cause-row.ts';
import { initialClusterFlag } from './initial-cluster.ts';

type WayOut = {
  /** Saves the data. That harms nothing, so it comes before all else. */
  readonly save: readonly Optional<Detailed<Step>>[];
  readonly newCluster: readonly Optional<Step>[];
};

/**
 * The last way out of a lost quorum: a new cluster with the data of the voter that has most of it. It gives a snapshot without a quorum, too, so
 * that nobody has to go back to an older one.
 */
export function lastWayOut(context: CauseContext, gone: readonly MemberView[]): WayOut {
  const { commands, view } = context;
  const indexOf = ({ sample }: MemberView) => sample.status?.raftIndex ?? 0n;
  const [best, ...others] = view.members
    .filter(({ sample }) => !isLearner(sample) && sample.status !== undefined)
    .sort((a, b) => Number(indexOf(b) - indexOf(a)));
  if (best === undefined) return { save: [], newCluster: [] };
  const { label } = best;
  const revision = best.sample.status?.revision ?? 0n;
  const lacks = highestRevision(context, gone) - revision;
  const own = commands.newCluster(best);
  // Of several it would take one that is nearly as far.
  const snapshot = commands.etcdoc(`snapshot${others.length > 0 ? ' --no-expand' : ''} backup.db`, undefined, best);
  // There etcdoc finds the member of the host on which it runs.
  const placed = commands.findsMember ? { ...snapshot, where: `on ${label}` } : snapshot;
  const has = lacks > 0n ? `all but the last ${formatInteger(lacks)} revisions` : 'all its data';
  const silent = gone.filter(({ sample }) => sample.statusError?.code !== 'port-closed').map((member) => member.label);
  return {
    save: [
      `Back up ${label} now${own?.save ? '' : ' with etcdoc snapshot'}: it still has ${has}`,
      ...(own?.save ?? [remarked(placed, `up to revision ${formatInteger(revision)}; works without quorum`)]).map(
        detail,
      ),
    ],
    newCluster: [
      silent.length > 0 &&
        `Check on the hosts of ${joinNames(silent)} whether etcd is running: members that are unreachable from here can still form a quorum`,
      `Last resort, only if ${namesOf(gone)} cannot come back with ${plural(gone, 'its', 'their')} data: create a new cluster from the data of ${label}. Do not restore an older snapshot:`,
      ...numberLastResort([
        ...(own?.steps ?? restoreSteps(context, best, others, gone)),
        commands.etcdoc('diagnose hashkv', 'final check: all members must hold the same data', best),
      ]),
    ],
  };
}

/** Marks each step, so that nobody mistakes it for routine advice when reading it alone. */
function numberLastResort(steps: readonly Optional<Step>[]): Step[] {
  return steps.filter(isGiven).map((step, index, all) => {
    const label = `last resort ${index + 1}/${all.length}`;
    return typeof step === 'string' ? `${label}: ${step}` : saidBefore(label, step, ', ');
  });
}

/** So long ago a member that is gone may have told its revision. */
const rememberedSeconds = 900;

function highestRevision({ moment }: CauseContext, gone: readonly MemberView[]): bigint {
  const told = gone.map(({ id, ageSeconds = Number.POSITIVE_INFINITY }) => {
    if (ageSeconds > rememberedSeconds) return 0n;
    return moment.last((then) => then.member(id)?.status !== undefined)?.member(id)?.status?.revision ?? 0n;
  });
  return told.sort((a, b) => Number(b - a))[0] ?? 0n;
}

const newDirectory = 'restored.etcd';

/** With etcd's own tools. They make a new directory: the data directory of the member stays as it is. */
function restoreSteps(
  { commands }: CauseContext,
  best: MemberView,
  others: readonly MemberView[],
  gone: readonly MemberView[],
): readonly Optional<Step>[] {
  const { name, peerUrls, status } = best.sample;
  const isAtLeast = (version: string) => compareVersions(status?.version ?? version, version) >= 0;
  // Clients may have seen revisions that this member never got.
  const bumps = isAtLeast(isAtLeast('3.5.0') ? '3.5.10' : '3.4.28');
  const flags = [
    `--data-dir ${newDirectory} --name ${shellWord(name)}`,
    initialClusterFlag([{ name, peerUrls }]),
    `--initial-advertise-peer-urls ${shellWord(peerUrls.join(','))}`,
    // Without a new token the restore can compute the old cluster id, and old members that boot would rejoin it.
    '--initial-cluster-token "restored-$(date +%s)"',
    bumps && '--bump-revision 1000000000 --mark-compacted',
  ];
  const [next] = [...others, ...gone].map(({ sample }) => sample);
  const urls = `--peer-urls=${next?.peerUrls.join(',') || 'PEER_URL'}`;
  return [
    {
      // etcdutl came with 3.5.
      command: `${isAtLeast('3.5.0') ? 'etcdutl' : 'etcdctl'} snapshot restore backup.db ${flags.filter(isGiven).join(' ')}`,
      remark: 'leaves the old data directory untouched',
    },
    `Stop etcd on ${namesOf([best, ...others])}. On ${best.label}, rename the data directory, put ${newDirectory} in its place with the same owner, start etcd and verify the data`,
    !bumps && 'Restart its clients, such as kube-apiserver: their caches can be ahead of the data',
    'Add the other members again, one at a time. Do not start any with its old data: they would form the old cluster again',
    commands.addsMembers
      ? 'Join their hosts to the control plane as new nodes, which adds them to etcd'
      : remarked(
          commands.etcdctl(best, 'member add', next?.name || 'NAME', '--learner', urls),
          'start the member with the printed settings, including --initial-cluster-state existing; promote it once it has caught up',
        ),
  ];
}
