import { formatBytes, formatDuration, formatRatio, plural } from '../basics/format.ts';
import type { Step } from '../basics/step.ts';
import { shellWord } from '../commands/command-line.ts';
import type { KeyspaceSample } from '../sample/auto-diagnostics.ts';
import { leastShare } from '../view/main-writer.ts';
import { writesOver } from '../view/writes.ts';
import { type WriterView, whatIsWritten } from '../view/writes-view.ts';
import type { CauseContext } from './cause-row.ts';

/** Kubernetes itself, which writes for others and is not to be stopped. */
const ownWriters = /^(kubelet|kube-|k3s|rke2|cloud-controller-manager)/;
/** Anybody who may write an object gives the name: nothing else is put into what a person is told to do. */
const plainName = /^[A-Za-z0-9][\w.@/-]{0,62}$/;

/**
 * What to do about a writer whose name is known; nothing when it is not, or when Kubernetes itself writes. Objects in a namespace are those of
 * Kubernetes.
 */
export function stopWriter({ commands }: CauseContext, found: WriterView | undefined): readonly Step[] {
  if (found?.writer === undefined || ownWriters.test(found.writer)) return [];
  if (!plainName.test(found.writer)) return ['Stop or throttle that client'];
  return [
    `Stop or throttle ${found.writer}`,
    ...(found.namespaces.length > 0
      ? [commands.kubectl(`get all -A | grep ${shellWord(found.writer)}`, 'finds where it runs')]
      : []),
  ];
}

/** How far back what filled the database is looked for. */
const fillSeconds = 600;
/** In less time a single large object would look like what fills the database. */
const leastFillSeconds = 4;

/** What fills the database, if known: what it holds, then what is being written. */
export function fillerText(context: CauseContext): string | undefined {
  const keyspace = context.moment.sample.diagnostics?.keyspace;
  return [keyspace && describeContents(keyspace), describeMainWriter(context)].filter(Boolean).join('; ') || undefined;
}

/** Pages are only partly filled, so even a database with a single resource is larger than its keys and values. */
const minContentShare = 0.3;

function describeContents({ resource, keys, bytes, totalBytes, secrets, inUseBytes }: KeyspaceSample) {
  const share = (part: number) =>
    `about ${formatBytes(Math.min(part, inUseBytes))} of the ${formatBytes(inUseBytes)} in use`;
  if ((totalBytes ?? bytes) >= minContentShare * inUseBytes)
    return `the largest sampled resource is ${resource} (${plural(keys, '# key')}, ${share(bytes)})`;
  if (totalBytes === undefined) return undefined;
  const unread = secrets > 0 ? ` or ${plural(secrets, '# Secret')} (not sampled)` : ' or leases';
  return `current keys take ${share(totalBytes)}, so the rest is probably old revisions${unread}`;
}

/** "configmaps in ci by label-sync: 13M a minute, 81% of what was written in 10m". */
function describeMainWriter({ moment }: CauseContext): string | undefined {
  const writes = writesOver(moment, fillSeconds);
  // Deletes give space back.
  const filling = writes?.writers.filter((one) => one.deletesPerSecond <= one.writesPerSecond / 2) ?? [];
  const [first] = filling.toSorted((a, b) => b.bytesPerSecond - a.bytesPerSecond);
  if (writes === undefined || first === undefined || writes.seconds < leastFillSeconds) return undefined;
  const filled = filling.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, writes.others.bytesPerSecond);
  const share = first.bytesPerSecond / filled;
  if (share < leastShare) return undefined;
  const who = first.writer === undefined ? '' : ` by ${first.writer}`;
  return `${whatIsWritten(first)}${who}: ${formatBytes(first.bytesPerSecond * 60)}/min, ${formatRatio(share)} of the bytes written in ${formatDuration(writes.seconds)}`;
}
