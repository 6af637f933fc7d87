import * as z from 'zod';
import { type HostSample, hostCounters, hostGauges } from '../../model/sample/host-sample.ts';
import type { MemberNode } from '../../model/sample/member-node.ts';
import { largestValue, type MetricSet } from '../../model/sample/metric-set.ts';
import * as samples from '../../model/sample/sample.ts';
import * as written from '../../model/sample/writes-sample.ts';
import { longestText, shorten, shortenAll } from '../../text/shorten.ts';

/** A schema for each field of a type of the model, no more and no less: a field that is forgotten here does not compile. */
type FieldsOf<T> = Readonly<Record<keyof T, z.ZodType>>;

const text = z.string().overwrite(shorten);
const texts = z.array(z.string()).overwrite(shortenAll);
/** Every number has bounds: with a clock that is far off, a loop over time would never end. Times are ms that a Date can hold. */
const time = z.number().min(-8.64e15).max(8.64e15);
const seconds = z.number().min(-8.64e12).max(8.64e12);
const value = z.number().min(-largestValue).max(largestValue);
const shape = z.int().min(0).max(1e6);
const counter = z
  .string()
  .regex(/^-?\d{1,20}$/)
  .transform(BigInt);
const bytes = z.number().min(0).max(Number.MAX_SAFE_INTEGER);
const error = z.object({ kind: z.enum(samples.errorKinds), text } satisfies FieldsOf<samples.SampleError>);

const status = z.object({
  version: text,
  leaderId: text.optional(),
  term: counter,
  raftIndex: counter,
  appliedIndex: counter,
  revision: counter,
  dbSizeBytes: bytes,
  dbInUseBytes: bytes.optional(),
  quotaBytes: bytes.optional(),
  hasNoQuota: z.boolean().optional(),
  storageVersion: text.optional(),
  downgradeTo: text.optional(),
  learner: z.boolean(),
  errors: texts,
  rttSeconds: seconds,
  connectedMono: time.optional(),
} satisfies FieldsOf<samples.StatusSample>);

const clock = z.object({ offsetSeconds: seconds, errorSeconds: seconds } satisfies FieldsOf<samples.ClockSample>);
const relay = z.object({ from: text, everySeconds: seconds.positive() } satisfies FieldsOf<samples.Relay>);

/** In the place of the series there are their numbers and the id of the shape, which holds their keys. */
type RecordedMetrics = Omit<samples.MetricsSample, 'set'> & {
  readonly shape: number;
  readonly values: readonly number[];
};

const metrics = z.object({
  from: text,
  seconds,
  bytes,
  mono: time,
  shape,
  values: z.array(value.nullable()),
  clock: clock.optional(),
  relay: relay.optional(),
} satisfies FieldsOf<RecordedMetrics>);

const linearizable = z.object({
  at: time,
  seconds: seconds.optional(),
  error: error.optional(),
} satisfies FieldsOf<samples.LinearizableSample>);

const memberNode = z.object({
  name: text,
  cordoned: z.boolean(),
  cordonedAt: time.optional(),
  ready: z.boolean().optional(),
  kubeletAt: time.optional(),
  podsLeft: bytes.optional(),
  evictedAt: time.optional(),
} satisfies FieldsOf<MemberNode>);

const hostNumber = value.min(0).optional();
const hostNames = [...hostCounters, ...hostGauges];
const hostNumbers = Object.fromEntries(hostNames.map((name) => [name, hostNumber]));
const host = z.object({
  ...(hostNumbers as Record<(typeof hostNames)[number], typeof hostNumber>),
  upSeconds: seconds,
  etcdStartSeconds: seconds.optional(),
  from: text.optional(),
} satisfies FieldsOf<HostSample>);

const member = z.object({
  id: text,
  name: text,
  endpoint: text,
  peerUrls: texts,
  clientUrls: texts,
  learner: z.boolean(),
  status: status.optional(),
  statusError: error.optional(),
  metrics: metrics.optional(),
  metricsError: error.optional(),
  linearizable: linearizable.optional(),
  servingCertNotAfter: time.optional(),
  host: host.optional(),
  node: memberNode.optional(),
  nodeProblem: text.optional(),
  nodePending: z.boolean().optional(),
} satisfies FieldsOf<samples.MemberSample>);

const otherCluster = z.object({
  id: text,
  voters: bytes.optional(),
  revision: counter.optional(),
  name: text.optional(),
  peerUrls: texts.optional(),
} satisfies FieldsOf<samples.OtherCluster>);
const endpoint = z.object({
  endpoint: text,
  error,
  cluster: otherCluster.optional(),
} satisfies FieldsOf<samples.EndpointSample>);
const certificate = z.object({ what: text, notAfter: time } satisfies FieldsOf<samples.CertificateSample>);
const writeCount = { puts: bytes, deletes: bytes, bytes } satisfies FieldsOf<written.WriteCount>;
const writtenKey = z.object({ key: text, writes: bytes, bytes } satisfies FieldsOf<written.WrittenKey>);
const writer = z.object({
  ...writeCount,
  resource: text,
  namespace: text.optional(),
  writer: text.optional(),
  owner: text.optional(),
  objects: bytes,
  keys: z.array(writtenKey).max(100).readonly(),
} satisfies FieldsOf<written.WriterSample>);
const node = z.object({
  name: text,
  state: z.enum(written.nodeStates),
  cordonedAt: time.optional(),
} satisfies FieldsOf<written.NodeSample>);
const writes = z.object({
  seconds,
  memberId: text.optional(),
  index: bytes.optional(),
  writers: z.array(writer).max(1000).readonly(),
  others: z.object(writeCount),
  nodes: z.array(node).max(1000).readonly().optional(),
  unread: z.object({ entries: bytes, bytes }).optional(),
  problem: text.optional(),
} satisfies FieldsOf<written.WritesSample>);
const mark = z.object({ at: time, text } satisfies FieldsOf<samples.Mark>);

const reservation = z.object({
  action: text,
  by: text,
  since: time,
  memberId: text.optional(),
} satisfies FieldsOf<samples.Reservation>);

/** A sample as a line of a recording has it. */
export const recordedSample = z.object({
  at: time,
  mono: time,
  intervalSeconds: seconds.positive(),
  clusterId: text.optional(),
  members: z.array(member).max(samples.mostMembers),
  endpoints: z.array(endpoint),
  reservation: reservation.optional(),
  given: texts.optional(),
  notices: texts.optional(),
  certificates: z.array(certificate).optional(),
  writes: writes.optional(),
  marks: z.array(mark).optional(),
} satisfies FieldsOf<samples.ClusterSample>);

/** What the first line of a recording says it is. */
export const recordingFormat = 'etcdoc/recording/v1';

/** The first line: the format, and when the file was begun (ms since epoch). The files of one recording have the same `run`; `part` counts them from 1. */
export const headerLine = z.object({
  etcdoc: z.literal(recordingFormat),
  startedAt: time,
  run: time.optional(),
  part: z.number().int().min(1).max(1_000_000).optional(),
});

export type Header = z.infer<typeof headerLine>;

/** Name and labels of a series. A key that is too long is refused: if it was cut, it would name another series. */
export const seriesKey = z.string().max(longestText);

/** Each other line: the keys of a shape, once, before the first sample that names it; or a sample. */
export const bodyLine = z.union([
  z.object({ shape, keys: z.array(seriesKey).max(200_000) }),
  z.object({ sample: recordedSample }),
]);

/** What is only read: also the lists in it. */
type DeepReadonly<T> = T extends object ? { readonly [Name in keyof T]: DeepReadonly<T[Name]> } : T;

/** A sample as JSON can hold it: 64-bit numbers as decimal strings, the series as numbers. `shapeId` gives the id of their keys. */
export function toRecorded(
  sample: samples.ClusterSample,
  shapeId: (set: MetricSet) => number,
): DeepReadonly<z.input<typeof recordedSample>> {
  return {
    ...sample,
    members: sample.members.map((one) => ({
      ...one,
      status: one.status && { ...one.status, ...decimals(one.status) },
      metrics: one.metrics && toRecordedMetrics(one.metrics, shapeId),
    })),
    endpoints: sample.endpoints.map(({ cluster, ...one }) => ({
      ...one,
      cluster: cluster && { ...cluster, revision: cluster.revision?.toString() },
    })),
  };
}

function toRecordedMetrics({ set, ...rest }: samples.MetricsSample, shapeId: (set: MetricSet) => number) {
  return { ...rest, shape: shapeId(set), values: Array.from(set.values, (one) => (Number.isNaN(one) ? null : one)) };
}

/** The sample that was recorded. `setOf` finds the keys of the series, and throws when they do not fit the numbers. */
export function fromRecorded(
  recorded: z.output<typeof recordedSample>,
  setOf: (shape: number, values: Float64Array) => MetricSet,
): samples.ClusterSample {
  const members = recorded.members.map(
    (one): samples.MemberSample => ({ ...one, metrics: one.metrics && fromRecordedMetrics(one.metrics, setOf) }),
  );
  return { ...recorded, members };
}

function fromRecordedMetrics(
  { shape, values, ...rest }: z.infer<typeof metrics>,
  setOf: Parameters<typeof fromRecorded>[1],
): samples.MetricsSample {
  const numbers = Float64Array.from(values, (one) => one ?? Number.NaN);
  return { ...rest, set: setOf(shape, numbers) };
}

function decimals({ term, raftIndex, appliedIndex, revision }: samples.StatusSample) {
  return {
    term: String(term),
    raftIndex: String(raftIndex),
    appliedIndex: String(appliedIndex),
    revision: String(revision),
  };
}
