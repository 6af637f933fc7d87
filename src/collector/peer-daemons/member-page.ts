import { randomUUID } from 'node:crypto';
import * as z from 'zod';
import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { isGapBetween } from '../../model/history/history.ts';
import type { MetricSet, Shape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { withoutSecrets } from '../../text/clean.ts';
import { shapeOfPage } from '../metrics/parse-metrics.ts';
import { fromRecorded, recordedSample, seriesKey, toRecorded } from '../recording/recording-format.ts';
import { EtcdError } from '../wire/etcd-error.ts';

const format = 'etcdoc/member/v1';

/**
 * The page on which a daemon gives the last raw samples of its own member, for etcdoc on hosts that cannot read its metrics; empty at first.
 * `now` is the monotonic clock of the samples, in ms.
 */
export function openMemberPage(now: () => number = () => performance.now()) {
  const instance = randomUUID();
  let samples: readonly ClusterSample[] = [];
  let rest: string | undefined;
  return {
    /** Takes each new sample; `localId` is the member on this host, undefined while it is unknown. */
    take: (sample: ClusterSample, localId: string | undefined) => {
      const own = ownOf(sample, localId);
      samples = own === undefined ? [] : [...samples.slice(-1).filter((before) => givesRates(before, own)), own];
      rest = undefined;
    },
    /** The page as JSON; undefined while there is no sample. */
    text: () => {
      const last = samples.at(-1);
      if (last === undefined) return undefined;
      rest ??= withoutSecrets(JSON.stringify(bodyOf(samples)));
      const mono = now();
      const head = JSON.stringify({ etcdoc: format, instance, mono, ageSeconds: (mono - last.mono) / 1000 });
      return `${head.slice(0, -1)},${rest.slice(1)}\n`;
    },
  };
}

/** The sample with only the member on this host, and without its node: who may know that reads it from etcd. */
function ownOf(sample: ClusterSample, localId: string | undefined): ClusterSample | undefined {
  const { at, mono, intervalSeconds, clusterId } = sample;
  const member = sample.members.find(({ id }) => id === localId);
  const own = member && { ...withOwnMetrics(member), node: undefined, nodeProblem: undefined, nodePending: undefined };
  return own && { at, mono, intervalSeconds, clusterId, members: [own], endpoints: [] };
}

/** The member without metrics and a host that come from another daemon: only what this daemon has read itself is passed on. */
function withOwnMetrics(member: MemberSample): MemberSample {
  const own = member.host?.from === undefined ? member : { ...member, host: undefined };
  if (member.metrics?.relay === undefined) return own;
  const metricsError = { kind: 'other', text: 'it relays them from another daemon' } as const;
  return { ...own, metrics: undefined, metricsError };
}

/** Whether rates can be computed from these two samples, so that a new reader has rates at once. */
function givesRates(before: ClusterSample, now: ClusterSample): boolean {
  const [old, young] = [before.members[0], now.members[0]];
  return old?.metrics !== undefined && old.id === young?.id && !isGapBetween(before, now);
}

function bodyOf(samples: readonly ClusterSample[]) {
  const shapes = new Map<Shape, number>();
  const shapeId = ({ shape }: MetricSet): number => getOrCreate(shapes, shape, () => shapes.size);
  const recorded = samples.map((sample) => toRecorded(sample, shapeId));
  return { shapes: [...shapes.keys()].map(({ keys }) => keys), samples: recorded };
}

/** The samples that a daemon has of its member, the oldest first. Times are ms of the daemon's monotonic clock. */
export type MemberPageContent = {
  /** It changes when the daemon restarts, and then its clock changes too. */
  readonly instance: string;
  /** The daemon's clock when it answered. */
  readonly mono: number;
  readonly samples: readonly { readonly mono: number; readonly everySeconds: number; readonly member: MemberSample }[];
};

/** The member that the page must be about. */
export type ExpectedMember = {
  readonly memberId: string;
  readonly clusterId: string;
  /** Host and port, for errors. */
  readonly host: string;
  readonly shape?: Shape | undefined;
};

const schema = z.object({
  etcdoc: z.literal(format),
  instance: z.string().min(1).max(100),
  mono: recordedSample.shape.mono,
  shapes: z.array(z.array(seriesKey).max(20_000)).max(2),
  samples: z
    .array(recordedSample.extend({ members: recordedSample.shape.members.length(1) }))
    .min(1)
    .max(2),
});

/** Reads the page of a daemon. Throws an EtcdError when it is no such page, or about another member or cluster. */
export function readMemberPage(text: string, expected: ExpectedMember): MemberPageContent {
  const { host, memberId, clusterId } = expected;
  const page = parse(text, host);
  const shapes = page.shapes.map((keys) => shapeOfPage(keys, expected.shape));
  const setOf = (id: number, values: Float64Array): MetricSet => {
    const shape = shapes[id];
    if (shape?.keys.length !== values.length) throw new EtcdError('parse', `${noPage(host)} (values without series)`);
    return { shape, values };
  };
  const samples = page.samples.map((recorded) => fromRecorded(recorded, setOf));
  const said = samples.flatMap(({ mono, intervalSeconds, clusterId: of, members: [member] }) =>
    member === undefined ? [] : [{ mono, everySeconds: intervalSeconds, of, member }],
  );
  for (const { of, member } of said) {
    // A daemon that reads only metrics does not know the cluster. Then the id of the member must do: it is one of 2^64.
    if (of !== undefined && of !== clusterId) {
      throw new EtcdError('cluster-mismatch', `the etcdoc daemon at ${host} monitors another cluster (${of})`);
    }
    if (member.id !== memberId) {
      throw new EtcdError('other', `the etcdoc daemon at ${host} monitors another member (${member.id})`);
    }
  }
  if (said.some(({ mono, member }) => Math.max(mono, member.metrics?.mono ?? mono) > page.mono)) {
    throw new EtcdError('parse', `${noPage(host)} (the sample is newer than the response)`);
  }
  return { instance: page.instance, mono: page.mono, samples: said };
}

function parse(text: string, host: string): z.infer<typeof schema> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new EtcdError('parse', noPage(host), { cause: error });
  }
  const read = schema.safeParse(value);
  if (read.success) return read.data;
  const { path = [], message } = read.error.issues[0] ?? {};
  const version = (value as { etcdoc?: unknown } | null)?.etcdoc;
  if (path[0] !== 'etcdoc') throw new EtcdError('parse', `${noPage(host)} (${path.join('.')}: ${message})`);
  if (typeof version !== 'string' || !version.startsWith('etcdoc/')) throw new EtcdError('parse', noPage(host));
  throw new EtcdError('parse', `the etcdoc daemon at ${host} runs an incompatible release (${version.slice(0, 40)})`);
}

const noPage = (host: string) => `${host} did not respond like an etcdoc daemon`;
