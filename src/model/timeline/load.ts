import { formatBytes, formatCount } from '../../util/format.ts';
import { type Burst, detectActivity, detectBurst, type KubernetesActivity } from '../causes/load/burst.ts';
import { isUnusedCluster } from '../causes/load/unusual-load.ts';
import { otherNamespaces } from '../sample/writes-sample.ts';
import type { CauseId } from '../view/cause.ts';
import type { EventEntry } from '../view/finding.ts';
import { findMainWriter } from '../view/writes.ts';
import { describeWriteTarget, type WriterView } from '../view/writes-view.ts';
import { buildLabel, listOrCount } from './labels.ts';
import {
  type EntryLabel,
  type EntryStore,
  isRecentEntry,
  type OpenEntry,
  raiseSeverity,
  type TimelineTick,
} from './open-entry.ts';

/** Tracks client activity: drains, rollouts, bursts and idle periods. */
export type LoadTracker = {
  /** Returns the entry of the ongoing write burst, if any. */
  update(tick: TimelineTick): OpenEntry | undefined;
  /** Finds the entry for the cordon or uncordon of a node without a member. */
  findEntry(event: EventEntry, tick: TimelineTick): OpenEntry | undefined;
  /** Updates the labels. Call it once the incidents of this sample are known. */
  updateLabels(tick: TimelineTick, hasIncident: boolean): void;
};

/** The observations for one write or read burst. */
type Load = {
  readonly entry: OpenEntry;
  kind: KubernetesActivity['kind'] | 'writes' | 'runaway' | 'reads';
  /** The nodes of a drain or an uncordon, the namespaces of a rollout. */
  readonly names: Set<string>;
  /** The main writer, or the one that started the rollout. */
  writer?: WriterView | undefined;
  /** The peak rate and its multiple of the baseline. Undefined for a cordon without a burst. */
  peak?: { readonly rate: number; readonly factor: number | undefined } | undefined;
  /** The time of the last sample above the baseline. */
  lastAt: number;
  hadIncident: boolean;
};

/** An uncordon within this time after a drain counts as its last step. */
const uncordonMs = 120_000;
/** A burst can be reclassified for this long after it starts. */
const reclassifyMs = 45_000;
const simultaneousMs = 10_000;

export function createLoadTracker(entries: EntryStore): LoadTracker {
  let writes: Load | undefined;
  let reads: Load | undefined;
  let drain: Load | undefined;
  let idle: OpenEntry | undefined;

  function startLoad(kind: Load['kind'], at: number, before: Load | undefined): Load {
    if (before) endLoad(before);
    const entry = entries.open('load', 'load', at);
    return { entry, kind, names: new Set(), lastAt: at, hadIncident: false };
  }

  function trackCordons({ events, moment, view }: TimelineTick): void {
    if (!events.some(({ nodeChange }) => nodeChange === 'cordoned')) return;
    if (writes?.kind === 'writes' && view.at - writes.entry.at <= view.intervalSeconds * 2000) writes.kind = 'drain';
    if (writes?.kind !== 'drain' || !isRecentEntry(writes.entry, view.at)) writes = startLoad('drain', view.at, writes);
    drain = writes;
    drain.lastAt = view.at;
    const [current, before] = [-1, -2].map((at) => moment.changes('cordoned').at(at)?.value ?? []);
    for (const { name, since } of current ?? [])
      if (since !== undefined && !before?.some((node) => node.name === name)) drain.names.add(name);
  }

  function continueOrStart(kind: Load['kind'], burst: Burst, tick: TimelineTick): Load {
    const isOngoing = writes !== undefined && writes.entry.endedAt === undefined;
    if (writes && isOngoing && shouldReclassify(writes, kind, tick.view.at)) {
      writes.kind = kind;
      writes.names.clear();
    }
    // A new drain begins with its cordon.
    const continues = isOngoing && kind !== 'rollout' && kind !== 'runaway';
    if (!writes || !(continues || (writes.kind === kind && isRecentEntry(writes.entry, burst.since))))
      return startLoad(kind, Math.max(burst.since, Math.min(writes?.lastAt ?? 0, tick.view.at)), writes);
    if (!writes.peak && writes.entry.at - burst.since < 10_000)
      writes.entry.at = Math.min(writes.entry.at, burst.since);
    return writes;
  }

  function trackWrites(burst: Burst, tick: TimelineTick): void {
    const runaway = getCause(tick, 'runaway-writer');
    const activity = runaway ? undefined : detectActivity(tick.moment, burst);
    const kind = runaway ? 'runaway' : (activity?.kind ?? 'writes');
    writes = continueOrStart(kind, burst, tick);
    if (writes.kind === kind) {
      if (writes !== drain) for (const name of activity?.names ?? []) writes.names.add(name);
      writes.writer = activity?.writer ?? findMainWriter(tick.moment) ?? writes.writer;
    }
    if (runaway) raiseSeverity(writes.entry, runaway.severity);
    recordBurst(writes, burst);
  }

  function trackReads(tick: TimelineTick): void {
    const burst = getCause(tick, 'read-burst') && detectBurst(tick.moment, 'reads');
    if (reads && !burst) endLoad(reads);
    if (!burst) return;
    if (!reads || !isRecentEntry(reads.entry, burst.since)) {
      if (writes && canExplainReads(writes, burst)) return;
      reads = startLoad('reads', burst.since, reads);
    }
    recordBurst(reads, burst);
  }

  function trackIdle(tick: TimelineTick): void {
    const { at } = tick.view;
    const found = getCause(tick, 'clients-gone');
    // With a finding, its alert has the entry.
    const cause = found?.because.length === 0 ? found : undefined;
    if (idle && !cause) idle.endedAt ??= at;
    if (!cause) return;
    if (!idle || !isRecentEntry(idle, Math.max(cause.since ?? at, idle.endedAt ?? at))) {
      idle = entries.open('silence', 'load', cause.since ?? at);
      idle.label = buildLabel('clients gone', ['almost no writes']);
    }
    idle.endedAt = undefined;
    if (isUnusedCluster(cause)) idle.label = buildLabel('clients gone', ['no watchers', 'no writes']);
  }

  return {
    update(tick) {
      if (tick.stepMs !== 0) for (const load of new Set([writes, reads, drain])) if (load) load.lastAt += tick.stepMs;
      trackCordons(tick);
      const burst =
        (getCause(tick, 'write-burst') ?? getCause(tick, 'runaway-writer')) && detectBurst(tick.moment, 'writes');
      if (burst) trackWrites(burst, tick);
      else if (writes) endLoad(writes);
      trackReads(tick);
      trackIdle(tick);
      return burst && writes?.entry;
    },
    findEntry(event, { view, moment }) {
      if (event.nodeChange === 'cordoned') return drain?.entry;
      if (event.nodeChange !== 'uncordoned') return undefined;
      const [current = [], before = []] = [-1, -2].map((at) => moment.changes('cordoned').at(at)?.value);
      const names = before.map(({ name }) => name).filter((name) => !current.some((node) => node.name === name));
      const isLastStep = drain && isRecentEntry(drain.entry, view.at, uncordonMs);
      if (isLastStep && names.some((name) => drain?.names.has(name))) return drain?.entry;
      if (writes?.kind !== 'uncordon' || !isRecentEntry(writes.entry, view.at)) {
        if (writes && writes.entry.endedAt === undefined) return undefined;
        writes = startLoad('uncordon', view.at, writes);
      }
      for (const name of names) writes.names.add(name);
      return writes.entry;
    },
    updateLabels({ view }, hasIncident) {
      for (const load of [writes, reads]) {
        if (!load) continue;
        load.hadIncident ||= hasIncident && load.entry.endedAt === undefined && load.lastAt === view.at;
        load.entry.label = describeLoadEntry(load);
      }
    },
  };
}

const getCause = ({ view }: TimelineTick, id: CauseId) => view.causes.find(({ cause }) => cause === id);

/** A Kubernetes activity also causes reads. If the WAL shows no such activity, both bursts must start together. */
const canExplainReads = ({ names, entry }: Load, { since, lastAt }: Burst): boolean =>
  (names.size > 0 || Math.abs(since - entry.at) <= simultaneousMs) && isRecentEntry(entry, lastAt, simultaneousMs);

/** Whether an ongoing burst turns out to have been of this kind from the start. */
function shouldReclassify({ kind: previous, entry }: Load, kind: Load['kind'], at: number): boolean {
  if (previous === 'writes' && kind === 'runaway') return true;
  const isUnclear = previous === 'writes' || (previous === 'uncordon' && entry.events.length === 0);
  return isUnclear && kind !== 'writes' && kind !== previous && at - entry.at <= reclassifyMs;
}

function recordBurst(load: Load, { rate, factor, lastAt }: Burst): void {
  if (rate.current > (load.peak?.rate ?? 0)) load.peak = { rate: rate.current, factor };
  load.lastAt = Math.max(load.entry.at, lastAt);
  load.entry.endedAt = undefined;
}

function endLoad(load: Load): void {
  load.entry.endedAt = load.lastAt;
  load.entry.label = describeLoadEntry(load);
}

/** "w-01 and w-02 drained: no alerts, 70 writes/s, 30x the usual rate" */
function describeLoadEntry(load: Load): EntryLabel {
  const { kind, peak, writer } = load;
  const [short, title = short] = titles[kind](load);
  if (peak === undefined) return { short, text: title };
  const size = kind === 'reads' ? `${formatBytes(peak.rate)}B/s` : `${formatCount(peak.rate)} writes/s`;
  const times = peak.factor === undefined ? '' : `, ${peak.factor}x the usual rate`;
  const isQuiet = !load.hadIncident && kind !== 'runaway';
  const written = writer && (kind === 'writes' || kind === 'runaway') ? `; mostly ${describeWriteTarget(writer)}` : '';
  // The verdict comes first, so that every shorter form keeps it.
  const verdict = isQuiet ? 'no alerts, ' : '';
  const main = `${title}: ${verdict}${size}`;
  const shortest = isQuiet ? [`${title}: no alerts`, `${short}: no alerts`] : [];
  return { short, text: main + times + written, shorter: [main + times, main, ...shortest] };
}

/** The short and the full title of each kind. */
const titles: Readonly<Record<Load['kind'], (load: Load) => readonly [short: string, full?: string]>> = {
  drain: ({ names, peak, entry }) => {
    if (peak === undefined) return formatNodeTitles(names, 'cordoned');
    return formatNodeTitles(names, entry.endedAt === undefined ? 'draining' : 'drained');
  },
  uncordon: ({ names }) => formatNodeTitles(names, 'uncordoned'),
  rollout: ({ names, writer, entry }) => {
    const listed = names.has(otherNamespaces) ? `${names.size} or more namespaces` : listOrCount(names, 'namespaces');
    const where = names.size === 0 ? '' : ` in ${listed}`;
    return [`rollout${where}`, `${writer?.resource} ${entry.endedAt === undefined ? 'rolling' : 'rolled'} out${where}`];
  },
  writes: ({ writer }) => ['write burst', `write burst${writer?.writer ? ` by ${writer.writer}` : ''}`],
  runaway: ({ writer }) => [writer?.writer ? `runaway writer ${writer.writer}` : 'runaway writer'],
  reads: () => ['read burst'],
};

/** Long cloud node names would crowd out the verb. */
const maxNamesLength = 16;

function formatNodeTitles(names: ReadonlySet<string>, verb: string): readonly [string, string] {
  const listed = listOrCount(names, 'nodes');
  const counted = names.size === 1 ? 'a node' : `${names.size} nodes`;
  return [`${listed.length > maxNamesLength ? counted : listed} ${verb}`, `${listOrCount(names, 'nodes', 3)} ${verb}`];
}
