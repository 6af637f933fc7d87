import { formatInteger, plural } from '../../model/basics/format.ts';
import type { LogReach, SingleEntry } from '../../model/files/entry.ts';
import { paragraph } from '../paragraph.ts';
import { secondOf } from './entry-line.ts';

/** ★ What has to be said once an entry of that sort was shown. */
const remarks: readonly { readonly isFor: (entry: SingleEntry) => boolean; readonly text: string }[] = [
  {
    isFor: ({ earliest }) => earliest !== undefined,
    text: 'The WAL has no timestamps. TIME is that of the last Kubernetes object before the entry. WITHIN is the gap to the next newer object.',
  },
  {
    isFor: ({ earliest = Number.POSITIVE_INFINITY, latest = 0, writes }) =>
      latest - earliest > 60_000 &&
      writes.some(({ kind, key, changedAt }) => kind === 'put' && key.startsWith('/registry/') && !changedAt),
    text: 'Some objects have no readable time, for example because they are encrypted. Their entries can be older than --from.',
  },
  {
    isFor: ({ writes }) => writes.some(({ branch }) => branch !== undefined),
    text: 'A ? marks a write that depended on a comparison, as all Kubernetes writes do. The WAL does not record the outcome.',
  },
  {
    isFor: ({ writes }) => writes.some(({ kind }) => kind === 'delete'),
    text: 'A delete has no field manager, so BY is the etcd user or the certificate name, if known. Only the Kubernetes audit log shows who called the API server.',
  },
  {
    isFor: ({ kind }) => kind === 'lease revoke',
    text: 'An expired lease and a revoked lease look the same.',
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
  if (first === undefined) return 'The WAL is empty.';
  const indexes = `${isCut ? 'The WAL was read' : 'The WAL covers the range'} from index ${first} to ${last}`;
  if (from === undefined || to === undefined)
    return `${indexes}. It has no times, because only Kubernetes objects carry them.`;
  return `${indexes}, from about ${secondOf(from)} to ${secondOf(to)} UTC.`;
}

function unseenTexts({ missing, olderLeases, tooManyLeased }: LogReach): string[] {
  return [
    missing > 0 && `Missing entries in this range: ${formatInteger(missing)}. The WAL of another member can have them.`,
    olderLeases > 0 &&
      `Revoked leases that are older than the WAL: ${formatInteger(olderLeases)}. Keys attached to them before the WAL starts are not shown. --kind lease-revoke lists the revocations.`,
    tooManyLeased &&
      'Too many keys are attached to leases to track them all. Narrow the selection with --prefix or --key.',
  ].filter((text) => text !== false);
}
