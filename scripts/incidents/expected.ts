import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import type { CauseId } from '../../src/model/view/cause.ts';
import { recordedTroubles } from '../troubles/troubles.ts';

/** What etcdoc is to say of an incident: the cause it names first, or none above info. */
export type Expected = {
  readonly name: string;
  /** Undefined for what is no incident. */
  readonly cause?: CauseId | undefined;
  /** Other causes that are true too. */
  readonly also?: readonly CauseId[] | undefined;
  /** Causes that are true while it is made, and may stand first until then. */
  readonly before?: readonly CauseId[] | undefined;
  /** Whether info is enough: an upgrade is nothing to be alarmed about. */
  readonly calm?: boolean | undefined;
  /** Bounds other than the usual ones, where waiting for those would take an hour. */
  readonly thresholds?: Thresholds | undefined;
};

/** ★ Incidents and what is none; how each is made stands in plays.ts under the same name. */
export const expected: readonly Expected[] = [
  { name: 'slow-disk-follower', cause: 'slow-disk' },
  { name: 'slow-disk-leader', cause: 'slow-disk' },
  { name: 'slow-network', cause: 'slow-network' },
  { name: 'one-way-partition', cause: 'partition' },
  // The peers' probers tell of the round trips of before for minutes.
  { name: 'partition-healed', cause: 'partition' },
  { name: 'followers-apart', cause: 'partition' },
  { name: 'partitions-in-a-row', cause: 'partition' },
  { name: 'hung-disk', cause: 'entries-not-stored' },
  { name: 'small-packets-only', cause: 'entries-not-stored' },
  { name: 'nothing-committed', cause: 'entries-not-stored' },
  { name: 'crash', cause: 'member-down' },
  { name: 'hang', cause: 'member-hung' },
  { name: 'lost-quorum', cause: 'quorum-lost' },
  { name: 'flapping-leader', cause: 'leader-flapping' },
  { name: 'nospace', cause: 'quota-exhausted' },
  { name: 'near-quota', cause: 'quota-soon' },
  { name: 'fragmentation', cause: 'fragmentation' },
  { name: 'no-compaction', cause: 'no-compaction', thresholds: { checks: { 'compaction-stalled': { warning: 10 } } } },
  { name: 'furious-client', cause: 'runaway-writer' },
  { name: 'large-reads', cause: 'overload' },
  { name: 'stalled-learner', cause: 'learner-stalled' },
  { name: 'rolling-upgrade', cause: 'upgrade-in-progress', calm: true },
  { name: 'expired-certificate', cause: 'certificate' },
  { name: 'expiring-certificate', cause: 'certificate' },
  { name: 'foreign-endpoint', cause: 'cluster-mismatch' },
  { name: 'clock-drift', cause: 'clock-drift' },
  ...recordedTroubles.map(([name, { cause, also, before, calm, thresholds }]) => ({
    name,
    cause,
    also,
    before,
    calm,
    thresholds,
  })),
  { name: 'idle' },
  { name: 'busy' },
  { name: 'rolling-restart' },
  { name: 'leader-moved' },
  { name: 'snapshot-taken' },
  { name: 'defrag-under-way' },
  { name: 'learner-catching-up' },
  { name: 'member-added' },
];
