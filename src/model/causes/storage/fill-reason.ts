import { formatDuration, plural } from '../../../util/format.ts';
import type { Step } from '../../core/step.ts';
import { fragmentationThresholds } from '../../maintenance/defrag-plan.ts';
import { isFilledByKeys, wasNeverCompacted } from '../../view/quota.ts';
import { adviseAutoCompaction } from '../../view/settings.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';
import { hasKubernetesData, isMostlyLive } from '../load/writer-advice.ts';

type FillReason = {
  /** Completes "The database is full". Set only if the reason is certain. */
  readonly clause?: string;
  readonly evidence: string;
  /** Keeps the database from filling again. */
  readonly step: Step;
};

/** Explains a database that is filled by something else than its current keys. */
export function findFillReason(context: CauseContext, member: MemberView): FillReason | undefined {
  const { view, moment, commands } = context;
  const { revision, compactRevision = 0 } = view;
  if (isMostlyFree(member))
    return {
      evidence: 'the file grew with data that has since been compacted, and only defragmentation frees that space',
      step: 'To keep it from filling up, compact more often, and run etcdoc defrag --cluster regularly',
    };
  const keyspace = moment.sample.diagnostics?.keyspace;
  const isLive = keyspace && isMostlyLive(keyspace);
  const keys = member.readings.keys.value;
  const retained = Number(revision) - compactRevision;
  if (isLive || keys === undefined || isFilledByKeys(member, view, keyspace)) return undefined;
  // A few old revisions of large objects can fill a database, but only the sample shows that.
  if (!(retained > (isLive === false ? keys : 2 * (keys + 1)))) return undefined;
  const history = `it keeps ${plural(retained, '# revision')} for ${plural(keys, '# key')}`;
  if (wasNeverCompacted(view))
    return {
      clause: ', and was never compacted',
      evidence: `it was never compacted: ${history}`,
      step: adviseCompaction(context),
    };
  if (isLive === undefined) return undefined;
  const age = member.readings.secondsSinceCompaction.value;
  const evidence = age === undefined ? history : `${history}, and was last compacted ${formatDuration(age)} ago`;
  // A full database has no new revisions to compact, so an old compaction alone does not show that it has stopped.
  const setting = hasKubernetesData(context)
    ? commands.locateFlags('check --etcd-compaction-interval of the API servers', 'kube-apiserver-arg')
    : 'set a shorter --auto-compaction-retention on all members';
  return { evidence, step: `To keep it from filling up, slow down the main writer, or ${setting}` };
}

export const isMostlyFree = ({ readings: { dbInUseRatio } }: MemberView): boolean =>
  dbInUseRatio.value !== undefined && dbInUseRatio.value < fragmentationThresholds.inUseRatio;

export const adviseCompaction = (context: CauseContext): string =>
  hasKubernetesData(context) || context.commands.addsMembers
    ? context.commands.locateFlags(
        'Make sure that a kube-apiserver reaches etcd and that its --etcd-compaction-interval is not 0',
        'kube-apiserver-arg',
      )
    : adviseAutoCompaction(context.view.members);
