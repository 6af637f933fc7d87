import { randomUUID } from 'node:crypto';
import * as z from 'zod';
import { internPageShape } from '../../etcd/metrics/parse-metrics.ts';
import { EtcdError } from '../../etcd/transport/etcd-error.ts';
import { isGapBetween } from '../../model/history/store/elapsed-time.ts';
import { listReportedRisks } from '../../model/maintenance/reported-risks.ts';
import { hostCounters, hostGauges } from '../../model/sample/field-values.ts';
import type { MetricSet, PageShape } from '../../model/sample/metric-set.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { clusterSampleSchema } from '../../model/sample/schema/cluster-sample.ts';
import { redactUrls } from '../../text/clean.ts';
import { isRecord } from '../../util/json.ts';
import { fromRecordedSample, seriesKeySchema, toRecordedSample } from '../recording/recording-format.ts';
import { createV1Migration } from '../recording/v1/migrate-sample.ts';

const format = 'etcdoc/member/v2';

/**
 * The page on which a daemon serves its local member's latest raw samples, for etcdoc on hosts that cannot read that
 * member's metrics. `now` is the monotonic clock of the samples, in ms.
 */
export function openMemberPage(now: () => number = () => performance.now()) {
  const instance = randomUUID();
  let samples: readonly ClusterSample[] = [];
  let cachedBody: string | undefined;
  return {
    /** `localId` is undefined until the local member has been identified. */
    update: (sample: ClusterSample, localId: string | undefined) => {
      const local = toLocalSample(sample, localId);
      samples =
        local === undefined ? [] : [...samples.slice(-1).filter((before) => canComputeRates(before, local)), local];
      cachedBody = undefined;
    },
    /** Returns JSON, or undefined if there is no sample yet. */
    text: () => {
      const last = samples.at(-1);
      if (last === undefined) return undefined;
      cachedBody ??= redactUrls(JSON.stringify(toPageBody(samples)));
      const mono = now();
      const head = JSON.stringify({ etcdoc: format, instance, mono, ageSeconds: (mono - last.mono) / 1000 });
      return `${head.slice(0, -1)},${cachedBody.slice(1)}\n`;
    },
  };
}

/** Keeps only the local member. Its node is removed, because reading nodes requires etcd permissions. */
function toLocalSample(sample: ClusterSample, localId: string | undefined): ClusterSample | undefined {
  const { at, mono, intervalSeconds, clusterId } = sample;
  const member = sample.members.find(({ id }) => id === localId);
  if (member === undefined) return undefined;
  const local = { ...dropRelayedData(member), node: undefined, nodeProblem: undefined, nodePending: undefined };
  return { at, mono, intervalSeconds, clusterId, members: [local], endpoints: [] };
}

/** A daemon serves only the metrics and host data that it has read itself. */
function dropRelayedData(member: MemberSample): MemberSample {
  const local = member.host?.from === undefined ? member : { ...member, host: undefined };
  if (member.metrics?.relay === undefined) return local;
  const metricsError = { kind: 'other', text: 'it relays them from another daemon' } as const;
  return { ...local, metrics: undefined, metricsError };
}

/** The page includes the previous sample if that gives a new reader rates immediately. */
function canComputeRates(before: ClusterSample, after: ClusterSample): boolean {
  const [older, newer] = [before.members[0], after.members[0]];
  return older?.metrics !== undefined && older.id === newer?.id && !isGapBetween(before, after);
}

function toPageBody(samples: readonly ClusterSample[]) {
  const shapes = new Map<PageShape, number>();
  const shapeId = ({ shape }: MetricSet): number => shapes.getOrInsertComputed(shape, () => shapes.size);
  const recorded = samples.map((sample) => toRecordedSample(sample, shapeId));
  return { shapes: [...shapes.keys()].map(({ keys }) => keys), samples: recorded };
}

/** Samples are oldest first. Times are ms on the daemon's monotonic clock. */
export type MemberPageContent = {
  /** Changes when the daemon restarts, which also resets its clock. */
  readonly instance: string;
  /** The time of the response. */
  readonly mono: number;
  readonly samples: readonly { readonly mono: number; readonly everySeconds: number; readonly member: MemberSample }[];
};

export type ExpectedMember = {
  readonly memberId: string;
  readonly clusterId: string;
  /** Host and port, for errors. */
  readonly host: string;
  readonly shape?: PageShape | undefined;
  /** The daemon has a certificate of the CA in `--daemon-cacert`. Otherwise its claims can only withhold a yes. */
  readonly isVerified: boolean;
};

const schema = z.object({
  etcdoc: z.literal(format),
  instance: z.string().min(1).max(100),
  mono: clusterSampleSchema.shape.mono,
  shapes: z.array(z.array(seriesKeySchema).max(20_000)).max(2),
  samples: z
    .array(clusterSampleSchema.extend({ members: clusterSampleSchema.shape.members.length(1) }))
    .min(1)
    .max(2),
});

/** Throws an EtcdError if the text is not a member page, or describes another member or cluster. */
export function readMemberPage(text: string, expected: ExpectedMember): MemberPageContent {
  const { host, memberId, clusterId, isVerified } = expected;
  const page = parsePage(text, host);
  const isAccepted = (key: string) => isVerified || !claimFamilies.some((family) => key.startsWith(family));
  const shapes = page.shapes.map((keys) => internPageShape(keys.filter(isAccepted), expected.shape));
  const toMetricSet = (id: number, values: Float64Array): MetricSet => {
    const [keys, shape] = [page.shapes[id], shapes[id]];
    if (shape === undefined || keys?.length !== values.length) throw createPageError(host, 'values without series');
    return { shape, values: values.filter((_, index) => isAccepted(keys[index] ?? '')) };
  };
  const samples = page.samples.map((recorded) => fromRecordedSample(recorded, toMetricSet));
  const entries = samples.flatMap(({ mono, intervalSeconds, clusterId: cluster, members: [member] }) =>
    member === undefined ? [] : [{ mono, everySeconds: intervalSeconds, cluster, member }],
  );
  for (const { cluster, member } of entries) {
    // A metrics-only daemon does not know the cluster ID. The 64-bit member ID is unique enough.
    if (cluster !== undefined && cluster !== clusterId) {
      throw new EtcdError('cluster-mismatch', `the etcdoc daemon at ${host} monitors another cluster (${cluster})`);
    }
    if (member.id !== memberId) {
      throw new EtcdError('other', `the etcdoc daemon at ${host} monitors another member (${member.id})`);
    }
  }
  if (entries.some(({ mono, member }) => Math.max(mono, member.metrics?.mono ?? mono) > page.mono)) {
    throw createPageError(host, 'the sample is newer than the response');
  }
  const accepted = isVerified ? entries : entries.map((entry) => ({ ...entry, member: dropHostClaims(entry.member) }));
  return { instance: page.instance, mono: page.mono, samples: accepted };
}

/** These series declare a state. An alarm asserts a fault, and a defragmentation excuses one. */
const claimFamilies = ['etcd_debugging_server_alarms', 'etcd_disk_defrag_inflight'];

/** Keeps the kernel's counters and gauges. Of what the daemon says about files and settings, only the kinds remain. */
function dropHostClaims(member: MemberSample): MemberSample {
  const { host } = member;
  if (host === undefined) return member;
  const stats = [...hostCounters, ...hostGauges].flatMap((name) => (name in host ? [[name, host[name]]] : []));
  const { upSeconds, etcdStartSeconds } = host;
  const risks = listReportedRisks(member, Date.now());
  const reportedRisks = risks.length > 0 ? risks : undefined;
  return { ...member, host: { ...Object.fromEntries(stats), upSeconds, etcdStartSeconds, reportedRisks } };
}

function parsePage(text: string, host: string): z.infer<typeof schema> {
  let value: unknown;
  try {
    value = migratePage(JSON.parse(text));
  } catch (error) {
    throw createPageError(host, undefined, error);
  }
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const { path = [], message } = result.error.issues[0] ?? {};
  const version = (value as { etcdoc?: unknown } | null)?.etcdoc;
  if (path[0] !== 'etcdoc') throw createPageError(host, `${path.join('.')}: ${message}`);
  if (typeof version !== 'string' || !version.startsWith('etcdoc/')) throw createPageError(host);
  throw new EtcdError('parse', `the etcdoc daemon at ${host} runs an incompatible release (${version.slice(0, 40)})`);
}

function migratePage(page: unknown): unknown {
  if (!isRecord(page) || page.etcdoc !== 'etcdoc/member/v1') return page;
  // A page has one member, and only the steps that compare members need its series.
  const migrate = createV1Migration(() => undefined);
  for (const sample of [page.samples].flat()) migrate(sample);
  return { ...page, etcdoc: format };
}

const createPageError = (host: string, detail?: string, cause?: unknown) =>
  new EtcdError('parse', `${host} did not respond like an etcdoc daemon${detail ? ` (${detail})` : ''}`, { cause });
