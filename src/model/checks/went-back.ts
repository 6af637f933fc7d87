import { formatInteger } from '../basics/format.ts';
import type { Severity } from '../basics/severity.ts';
import type { Moment } from '../history/moment.ts';
import type { Held, WentBack } from '../history/went-back.ts';
import { type Check, unmeasuredWithoutApi } from './check.ts';

/** The revision, the keys and the voters, held against those that were seen before. */
export const wentBackCheck: Check = {
  id: 'went-back',
  title: 'data went back',
  reads: 'revision, etcd_debugging_mvcc_keys_total and the member list, now and in the samples before',
  evaluate: (_, { moment }) => {
    const back = wentBackAt(moment);
    if (back === undefined) return [];
    const { severity, remedy } = kinds[back.what];
    return { severity, text: wentBackText(back), remedy, source: 'what the leader told before' };
  },
  unmeasured: unmeasuredWithoutApi,
  cleared: () => 'that the data went back is told no longer; whether its clients were restarted is not known',
};

export const wentBackAt = (moment: Moment): WentBack | undefined => moment.changes('wentBack').at(-1)?.value;

/** "the data went back from revision 171 to 21". */
export function wentBackText({ what, before, after }: WentBack): string {
  const { said, count } = kinds[what];
  return `${said} ${formatInteger(count(before))} to ${formatInteger(count(after))}`;
}

type Kind = {
  readonly severity: Severity;
  readonly said: string;
  readonly count: (held: Held) => number | bigint;
  readonly remedy: string;
};

const keysOf = ({ keys = 0 }: Held): number => keys;

const kinds: Readonly<Record<WentBack['what'], Kind>> = {
  revision: {
    severity: 'critical',
    said: 'the data went back from revision',
    count: ({ revision }) => revision,
    remedy: 'Restart every client of etcd: they hold what is gone, and miss changes.',
  },
  keys: {
    severity: 'warning',
    said: 'the keys went back from',
    count: keysOf,
    remedy: 'Restart every client of etcd: they may hold what is gone.',
  },
  voters: {
    severity: 'warning',
    said: 'the voters went back from',
    count: ({ voters }) => voters.length,
    remedy: 'See that --force-new-cluster is not set any more, then add the other members anew.',
  },
  deleted: {
    severity: 'info',
    said: 'the keys went back from',
    count: keysOf,
    remedy: 'If nobody meant it, save a snapshot now: it has them until the next compaction.',
  },
};
