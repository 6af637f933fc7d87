import { formatInteger } from '../basics/format.ts';
import type { Severity } from '../basics/severity.ts';
import type { Moment } from '../history/moment.ts';
import type { Held, WentBack } from '../history/went-back.ts';
import { type Check, unmeasuredWithoutApi } from './check.ts';

/** Compares the revision, key count and voters with earlier samples. */
export const wentBackCheck: Check = {
  id: 'went-back',
  title: 'data rolled back',
  states: ['no-tolerance', 'unhealthy'],
  reads: 'revision, etcd_debugging_mvcc_keys_total and the member list, now and in earlier samples',
  evaluate: (_, { moment }) => {
    const rollback = wentBackAt(moment);
    if (rollback === undefined) return [];
    const { severity, remedy } = kinds[rollback.what];
    return { severity, text: wentBackText(rollback), remedy, source: "the leader's earlier responses" };
  },
  unmeasured: unmeasuredWithoutApi,
  cleared: () => 'the rollback is no longer reported; whether clients were restarted is unknown',
};

export const wentBackAt = (moment: Moment): WentBack | undefined => moment.changes('wentBack').at(-1)?.value;

/** "the revision dropped from 171 to 21" */
export function wentBackText({ what, before, after }: WentBack): string {
  const { said, count } = kinds[what];
  return `${said} ${formatInteger(count(before))} to ${formatInteger(count(after))}`;
}

type RollbackKind = {
  readonly severity: Severity;
  readonly said: string;
  readonly count: (state: Held) => number | bigint;
  readonly remedy: string;
};

const countKeys = ({ keys = 0 }: Held): number => keys;

const kinds: Readonly<Record<WentBack['what'], RollbackKind>> = {
  revision: {
    severity: 'critical',
    said: 'the revision dropped from',
    count: ({ revision }) => revision,
    remedy: 'Restart every etcd client: their caches hold lost data and miss changes.',
  },
  keys: {
    severity: 'warning',
    said: 'the key count dropped from',
    count: countKeys,
    remedy: 'Restart every etcd client: their caches can hold lost data.',
  },
  voters: {
    severity: 'warning',
    said: 'the number of voters dropped from',
    count: ({ voters }) => voters.length,
    remedy: 'Make sure that --force-new-cluster is no longer set, then add the other members again.',
  },
  deleted: {
    severity: 'info',
    said: 'the key count dropped from',
    count: countKeys,
    remedy: 'If this was not intended, save a snapshot now: it contains the keys until the next compaction.',
  },
};
