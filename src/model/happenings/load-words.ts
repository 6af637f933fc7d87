import { formatBytes, formatCount } from '../basics/format.ts';
import type { Activity } from '../causes/activity.ts';
import { type WriterView, whatIsWritten } from '../view/writes-view.ts';
import type { Thread, Words } from './thread.ts';
import { fewNames } from './words.ts';

/** What was seen of more writes or reads than usual. */
export type Load = {
  readonly thread: Thread;
  kind: Activity['kind'] | 'writes' | 'runaway' | 'reads';
  /** The nodes of a drain or an uncordon, the namespaces of a rollout. */
  readonly names: Set<string>;
  /** Who wrote most, or what began the rollout. */
  writer?: WriterView | undefined;
  /** The highest rate, and how many times the usual one that is; none for a cordon that no writes followed. */
  peak?: { readonly rate: number; readonly times: number | undefined } | undefined;
  /** The last sample with more than usual. */
  lastAt: number;
  /** Whether something else was wrong meanwhile. */
  hadTrouble: boolean;
};

/** "w-01 and w-02 drained: no impact, 70 writes/s, 30x the usual rate" */
export function loadWords(load: Load): Words {
  const { kind, peak, writer } = load;
  const [short, what = short] = titles[kind](load);
  if (peak === undefined) return { short, text: what };
  const size = kind === 'reads' ? `${formatBytes(peak.rate)}B/s` : `${formatCount(peak.rate)} writes/s`;
  const times = peak.times === undefined ? '' : `, ${peak.times}x the usual rate`;
  const isWell = !load.hadTrouble && kind !== 'runaway';
  const written = writer && (kind === 'writes' || kind === 'runaway') ? `; mostly ${whatIsWritten(writer)}` : '';
  // The verdict comes first, so that every shorter form keeps it.
  const verdict = isWell ? 'no impact, ' : '';
  const main = `${what}: ${verdict}${size}`;
  const shortest = isWell ? [`${what}: no impact`, `${short}: no impact`] : [];
  return { short, text: main + times + written, shorter: [main + times, main, ...shortest] };
}

/** What each kind is called: for little room, and where there is more. */
const titles: Readonly<Record<Load['kind'], (load: Load) => readonly [short: string, whole?: string]>> = {
  drain: ({ names, peak, thread }) =>
    ofNodes(names, peak === undefined ? 'cordoned' : thread.endedAt === undefined ? 'draining' : 'drained'),
  uncordon: ({ names }) => ofNodes(names, 'uncordoned'),
  rollout: ({ names, writer, thread }) => {
    const where = names.size === 0 ? '' : ` in ${fewNames(names, 'namespaces')}`;
    return [
      `rollout${where}`,
      `${writer?.resource} ${thread.endedAt === undefined ? 'rolling' : 'rolled'} out${where}`,
    ];
  },
  writes: ({ writer }) => ['write burst', `write burst${writer?.writer ? ` by ${writer.writer}` : ''}`],
  runaway: ({ writer }) => [writer?.writer ? `runaway writer ${writer.writer}` : 'runaway writer'],
  reads: () => ['read burst'],
};

/** Names as clouds give them would leave no room for what was done. */
const longestNames = 16;

function ofNodes(names: ReadonlySet<string>, done: string): readonly [string, string] {
  const few = fewNames(names, 'nodes');
  const counted = names.size === 1 ? 'a node' : `${names.size} nodes`;
  return [`${few.length > longestNames ? counted : few} ${done}`, `${fewNames(names, 'nodes', 3)} ${done}`];
}
