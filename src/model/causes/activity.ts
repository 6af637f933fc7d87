import { joinNames } from '../basics/format.ts';
import type { Moment } from '../history/moment.ts';
import { recentWrites } from '../view/main-writer.ts';
import { writesOver } from '../view/writes.ts';
import { type WriterView, whatIsWritten } from '../view/writes-view.ts';

/** What Kubernetes is doing when it writes more than usual. */
export type Activity = {
  readonly kind: 'drain' | 'rollout' | 'uncordon';
  /** "a drain of w-01 and w-02" */
  readonly text: string;
  /** Its nodes, or the namespaces of a rollout. */
  readonly names: readonly string[];
  /** What began a rollout. */
  readonly writer?: WriterView | undefined;
};

/** Undefined where no log is read, or when what is written is none of them. */
export function activityAt(moment: Moment): Activity | undefined {
  const writers = recentWrites(moment)?.writers ?? [];
  const share = writers.reduce((sum, one) => sum + (isWorkload(one) ? one.share : 0), 0);
  if (share < leastShare) return undefined;
  const movesPods = writers.some(({ resource }) => resource === 'pods');
  return movesPods ? (drainAt(moment) ?? rolloutAt(moment) ?? uncordonAt(moment)) : rolloutAt(moment);
}

/** Pods and what controls them take at least this part of the writes; with less, another client makes the burst. */
const leastShare = 0.1;
/** Pods are evicted and replaced for some minutes after a node was cordoned or a rollout began. */
const activeSeconds = 300;
/** Pods that waited for a node go there at once. */
const uncordonSeconds = 60;

/** What changes the objects of a rollout without having begun it. */
const followers: ReadonlySet<string | undefined> = new Set(['kube-controller-manager', 'kube-apiserver', undefined]);
const rolledOut: ReadonlySet<string> = new Set(['deployments', 'statefulsets', 'daemonsets']);

const isWorkload = ({ resource }: WriterView): boolean =>
  resource === 'pods' || resource === 'replicasets' || rolledOut.has(resource);

function drainAt(moment: Moment): Activity | undefined {
  const names = (moment.changes('cordoned').at(-1)?.value ?? [])
    .filter(({ since = 0 }) => since >= moment.at - activeSeconds * 1000)
    .map(({ name }) => name);
  return names.length === 0 ? undefined : { kind: 'drain', names, text: `drain of ${nodesText(names)}` };
}

function rolloutAt(moment: Moment): Activity | undefined {
  const writer = writesOver(moment, activeSeconds)?.writers.find(
    (one) => rolledOut.has(one.resource) && !followers.has(one.writer),
  );
  return writer && { kind: 'rollout', names: writer.namespaces, writer, text: `rollout of ${whatIsWritten(writer)}` };
}

function uncordonAt(moment: Moment): Activity | undefined {
  const [last, before] = [-1, -2].map((at) => moment.changes('cordoned').at(at));
  if (!last || !before || moment.secondsSince(last) > uncordonSeconds) return undefined;
  const written = moment.earlier(last.sampleNumber)?.sample.writes?.nodes ?? [];
  const names = before.value
    .map(({ name }) => name)
    .filter((name) => written.some((node) => node.name === name && node.state === 'open'));
  return names.length === 0 ? undefined : { kind: 'uncordon', names, text: `uncordon of ${nodesText(names)}` };
}

const nodesText = (names: readonly string[]): string => (names.length > 3 ? `${names.length} nodes` : joinNames(names));
