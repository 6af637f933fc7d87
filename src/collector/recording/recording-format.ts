import * as z from 'zod';
import type { MetricSet } from '../../model/sample/metric-set.ts';
import * as samples from '../../model/sample/sample.ts';
import { longestText } from '../../text/shorten.ts';
import { autoDiagnostics } from './recorded-diagnostics.ts';
import { recordedError as error } from './recorded-error.ts';
import { bytes, counter, type FieldsOf, seconds, seriesValues, text, texts, time } from './recorded-fields.ts';
import { peerPort, peerTls } from './recorded-peer-port.ts';
import { controlPlane, host, hungFileSystem, memberNode, startFlags } from './recorded-surroundings.ts';
import { writes } from './recorded-writes.ts';

const shape = z.int().min(0).max(1e6);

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

/** A recording stores the values of the series, and the ID of the shape that has their keys. */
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
  values: seriesValues,
  clock: clock.optional(),
  relay: relay.optional(),
} satisfies FieldsOf<RecordedMetrics>);

const linearizable = z.object({
  at: time,
  seconds: seconds.optional(),
  error: error.optional(),
} satisfies FieldsOf<samples.LinearizableSample>);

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
  peerPort: peerPort.optional(),
  peerTls: peerTls.optional(),
  flags: startFlags.optional(),
  host: host.optional(),
  node: memberNode.optional(),
  nodeProblem: text.optional(),
  nodePending: z.boolean().optional(),
  isNodeEncrypted: z.boolean().optional(),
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
  peerPort: peerPort.optional(),
} satisfies FieldsOf<samples.EndpointSample>);
const certificate = z.object({ what: text, notAfter: time } satisfies FieldsOf<samples.CertificateSample>);

const mark = z.object({ at: time, text } satisfies FieldsOf<samples.Mark>);

const reservation = z.object({
  action: text,
  by: text,
  since: time,
  memberId: text.optional(),
  phase: z.enum(['running', 'prepared']).optional(),
  expiresAt: time.optional(),
  restartAfter: time.optional(),
  isPermanent: z.boolean().optional(),
} satisfies FieldsOf<samples.MaintenanceLock>);

const unasked = z.object({ id: text, name: text, learner: z.boolean() } satisfies FieldsOf<samples.UnaskedMember>);

export const recordedSample = z.object({
  at: time,
  mono: time,
  intervalSeconds: seconds.positive(),
  clusterId: text.optional(),
  members: z.array(member).max(samples.mostMembers),
  endpoints: z.array(endpoint),
  unasked: z.array(unasked).max(samples.mostMembers).readonly().optional(),
  reservation: reservation.optional(),
  lockProblem: z.enum(['denied', 'unreadable']).optional(),
  given: texts.optional(),
  notices: texts.optional(),
  certificates: z.array(certificate).optional(),
  hungFileSystems: z.array(hungFileSystem).optional(),
  writes: writes.optional(),
  controlPlane: controlPlane.optional(),
  diagnostics: autoDiagnostics.optional(),
  marks: z.array(mark).optional(),
} satisfies FieldsOf<samples.ClusterSample>);

export const recordingFormat = 'etcdoc/recording/v1';

/** The first line of a file. The files of one recording share `run`, and `part` numbers them from 1. */
export const headerLine = z.object({
  etcdoc: z.literal(recordingFormat),
  startedAt: time,
  run: time.optional(),
  part: z.number().int().min(1).max(1_000_000).optional(),
});

export type Header = z.infer<typeof headerLine>;

/** The name and labels of a series. A long key is rejected, because truncating it would name another series. */
export const seriesKey = z.string().max(longestText);

/** Every later line is a sample or a shape. A shape is written once, before the first sample that uses it. */
export const bodyLine = z.union([
  z.object({ sample: recordedSample }),
  z.object({ shape, keys: z.array(seriesKey).max(200_000) }),
]);

type DeepReadonly<T> = T extends object ? { readonly [Name in keyof T]: DeepReadonly<T[Name]> } : T;

/** Converts a sample for JSON: 64-bit integers become decimal strings, and series keys become a shape ID. */
export function toRecorded(
  sample: samples.ClusterSample,
  shapeId: (set: MetricSet) => number,
): DeepReadonly<z.input<typeof recordedSample>> {
  return {
    ...sample,
    members: sample.members.map((entry) => ({
      ...entry,
      status: entry.status && { ...entry.status, ...stringifyCounters(entry.status) },
      metrics: entry.metrics && toRecordedMetrics(entry.metrics, shapeId),
    })),
    endpoints: sample.endpoints.map(({ cluster, ...entry }) => ({
      ...entry,
      cluster: cluster && { ...cluster, revision: cluster.revision?.toString() },
    })),
  };
}

function toRecordedMetrics({ set, ...rest }: samples.MetricsSample, shapeId: (set: MetricSet) => number) {
  const values = Array.from(set.values, (value) => (Number.isNaN(value) ? null : value));
  return { ...rest, shape: shapeId(set), values };
}

/** `toMetricSet` looks up the keys of the shape, and throws if they do not match the values. */
export function fromRecorded(
  recorded: z.output<typeof recordedSample>,
  toMetricSet: (shape: number, values: Float64Array) => MetricSet,
): samples.ClusterSample {
  const members = recorded.members.map(
    (entry): samples.MemberSample => ({
      ...entry,
      metrics: entry.metrics && fromRecordedMetrics(entry.metrics, toMetricSet),
    }),
  );
  return { ...recorded, members };
}

function fromRecordedMetrics(
  { shape, values, ...rest }: z.infer<typeof metrics>,
  toMetricSet: Parameters<typeof fromRecorded>[1],
): samples.MetricsSample {
  return { ...rest, set: toMetricSet(shape, values) };
}

function stringifyCounters({ term, raftIndex, appliedIndex, revision }: samples.StatusSample) {
  return {
    term: String(term),
    raftIndex: String(raftIndex),
    appliedIndex: String(appliedIndex),
    revision: String(revision),
  };
}
