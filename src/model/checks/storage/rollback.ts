import { formatInteger } from '../../../util/format.ts';
import type { Severity } from '../../core/severity.ts';
import type { Moment } from '../../history/moment.ts';
import type { ClusterContents, Rollback } from '../../history/rollback.ts';
import type { OtherHistory } from '../../sample/auto-diagnostics.ts';
import type { Facts } from '../../view/facts.ts';
import { type Check, markUnmeasuredIfNoApi } from '../check.ts';

export const rollbackCheck: Check = {
  id: 'went-back',
  title: 'data rolled back',
  isTextTenseNeutral: true,
  alertText: 'the data has gone back to an older state',
  alertRemedy: 'Find out whether a snapshot was restored or an empty cluster was started. Keep every data directory.',
  runbook: 'data-inconsistency',
  states: ['no-tolerance', 'unhealthy'],
  inputs:
    'revision, raft index, term, etcd_debugging_mvcc_keys_total and the member list, now and in earlier samples; the data of a local member that is down',
  evaluate: (facts, { moment }) => {
    const other = moment.sample.diagnostics?.otherHistory;
    if (other !== undefined)
      return {
        severity: 'critical',
        text: describeOtherHistory(facts, other),
        remedy: 'Do not start or replace that member. Run etcdoc rescue quorum on its host.',
        source: "the member's data directory",
      };
    const rollback = findCurrentRollback(moment);
    if (rollback === undefined) return [];
    const { severity, remedy } = kinds[rollback.kind];
    return { severity, text: describeRollback(rollback), remedy, source: "the leader's earlier responses" };
  },
  unmeasured: markUnmeasuredIfNoApi,
  formatCleared: () => 'the rollback is no longer reported; whether clients were restarted is unknown',
};

export const findCurrentRollback = (moment: Moment): Rollback | undefined => moment.changes('rollback').at(-1)?.value;

/** "the cluster (revision 34) lacks the data of cp-1 (revision 188)" */
export function describeOtherHistory({ members, revision }: Facts, other: OtherHistory): string {
  const label = members.find(({ id }) => id === other.memberId)?.label ?? 'the local member';
  return `the cluster (revision ${formatInteger(revision ?? 0)}) lacks the data of ${label} (revision ${formatInteger(other.revision)})`;
}

/** "the revision dropped from 171 to 21" */
export function describeRollback({ kind, before, after }: Rollback): string {
  const { prefix, count } = kinds[kind];
  if (count === undefined) return prefix;
  return `${prefix} ${formatInteger(count(before))} to ${formatInteger(count(after))}`;
}

type RollbackKind = {
  readonly severity: Severity;
  readonly prefix: string;
  readonly count?: (state: ClusterContents) => number | bigint;
  readonly remedy: string;
};

const countKeys = ({ keys = 0 }: ClusterContents): number => keys;

const kinds: Readonly<Record<Rollback['kind'], RollbackKind>> = {
  revision: {
    severity: 'critical',
    prefix: 'the revision dropped from',
    count: ({ revision }) => revision,
    remedy: 'Restart every etcd client: their caches hold lost data and miss changes.',
  },
  keys: {
    severity: 'warning',
    prefix: 'the key count dropped from',
    count: countKeys,
    remedy: 'Restart every etcd client: their caches can hold lost data.',
  },
  log: {
    severity: 'warning',
    prefix: 'the raft log started again',
    remedy: 'Restart every etcd client: their caches can hold lost data.',
  },
  voters: {
    severity: 'warning',
    prefix: 'the number of voters dropped from',
    count: ({ voters }) => voters.length,
    remedy:
      'Make sure that --force-new-cluster is no longer set, then add the other members again (etcdoc rescue member).',
  },
  deleted: {
    severity: 'info',
    prefix: 'the key count dropped from',
    count: countKeys,
    remedy: 'If this was not intended, save a snapshot now: it contains the keys until the next compaction.',
  },
};
