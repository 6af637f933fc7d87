import { formatInteger, plural } from '../../model/basics/format.ts';
import type { LogReach, SingleEntry } from '../../model/files/entry.ts';
import { paragraph } from '../paragraph.ts';
import { secondOf } from './entry-line.ts';

/** ★ What has to be said once an entry of that sort was shown. */
const remarks: readonly { readonly isFor: (entry: SingleEntry) => boolean; readonly text: string }[] = [
  {
    isFor: ({ earliest }) => earliest !== undefined,
    text: 'The log has no clock. TIME is that of the last object of Kubernetes up to the entry; the next newer one tells WITHIN how long after it the entry was written.',
  },
  {
    isFor: ({ earliest = Number.POSITIVE_INFINITY, latest = 0, writes }) =>
      latest - earliest > 60_000 &&
      writes.some(({ kind, key, changedAt }) => kind === 'put' && key.startsWith('/registry/') && !changedAt),
    text: 'Some objects have no readable time, for example because they are encrypted. Their entries can be older than --from.',
  },
  {
    isFor: ({ writes }) => writes.some(({ branch }) => branch !== undefined),
    text: 'With ? it depended on a comparison, as all writes of Kubernetes do. The log does not say how that came out.',
  },
  {
    isFor: ({ writes }) => writes.some(({ kind }) => kind === 'delete'),
    text: 'A delete has no field manager: BY is the user of etcd or the name in the certificate, if etcd knows one. Who asked the API server of Kubernetes stands only in its audit log.',
  },
  {
    isFor: ({ kind }) => kind === 'lease revoke',
    text: 'A lease that ran out and one that a client revoked look the same.',
  },
];

/** What was searched for; times in ms since epoch. */
type Searched = { readonly from?: number | undefined; readonly to?: number | undefined; readonly isCut: boolean };

/** Takes in the entries that are shown, and says at the end what they can tell and what not. */
export function createEntryNotes() {
  const due = new Set<string>();
  let count = 0;
  return {
    add: (entry: SingleEntry): void => {
      count += 1;
      for (const { isFor, text } of remarks) if (!due.has(text) && isFor(entry)) due.add(text);
    },
    text: (reach: LogReach, searched: Searched, withRemarks: boolean): string => {
      const found = `${count === 0 ? 'No entry' : plural(count, '# entry', '# entries')}${periodText(searched)}.`;
      const shown = remarks.map(({ text }) => text).filter((text) => withRemarks && due.has(text));
      return [`${found} ${reachText(reach, searched)}`, ...unseenTexts(reach), ...shown]
        .map((text) => paragraph(text))
        .join('');
    },
  };
}

const periodText = ({ from, to }: Searched): string =>
  `${from === undefined ? '' : ` from ${secondOf(from)}`}${to === undefined ? '' : ` up to ${secondOf(to)}`}`;

function reachText({ first, last, from, to }: LogReach, { isCut }: Searched): string {
  if (first === undefined) return 'The log is empty.';
  const indexes = `${isCut ? 'The log was read' : 'The log reaches'} from index ${first} to ${last}`;
  if (from === undefined || to === undefined) return `${indexes}. It tells no time: only objects of Kubernetes do.`;
  return `${indexes}, from about ${secondOf(from)} to ${secondOf(to)} UTC.`;
}

function unseenTexts({ missing, olderLeases, tooManyLeased }: LogReach): string[] {
  return [
    missing > 0 &&
      `Entries between these that are not in it: ${formatInteger(missing)}. The log of another member may have them.`,
    olderLeases > 0 &&
      `Leases that ended and were older than the log: ${formatInteger(olderLeases)}. Keys that were put on them before the log begins went unseen; --kind lease-revoke lists the ends.`,
    tooManyLeased && 'Too many keys hang on leases to follow all of them: choose fewer with --prefix or --key.',
  ].filter((text) => text !== false);
}
