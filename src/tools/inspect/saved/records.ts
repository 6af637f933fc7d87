import type { RaisedAlarm } from '../../../model/sample/alarms.ts';
import type { MetricSet } from '../../../model/sample/metric-set.ts';
import type { MemberSample, StatusSample } from '../../../model/sample/sample.ts';

/** One fact in saved output, whatever its format was. */
export type SavedRecord =
  | ({ readonly kind: 'member' } & Pick<MemberSample, 'id' | 'name' | 'peerUrls' | 'clientUrls' | 'learner'>)
  | {
      readonly kind: 'status';
      readonly id: string;
      readonly endpoint: string;
      readonly status: StatusSample;
      /** Text formats round the sizes, and omit the revision and a follower's leader. */
      readonly isExact: boolean;
    }
  /** A status row whose id or another required cell is masked, cut off or absent.  */
  | {
      readonly kind: 'partial-status';
      readonly id: string | undefined;
      readonly endpoint: string;
      readonly status: { readonly [Field in keyof StatusSample]?: StatusSample[Field] | undefined };
      readonly isLeader: boolean | undefined;
      readonly isExact: boolean;
    }
  /** A row of the member list whose id is masked. */
  | ({ readonly kind: 'masked-member' } & Pick<MemberSample, 'name' | 'peerUrls' | 'clientUrls' | 'learner'>)
  | {
      readonly kind: 'hash';
      readonly endpoint: string;
      readonly id: string | undefined;
      /** In decimal. */
      readonly hash: string;
      /** Not every format and release prints these. */
      readonly revision?: number | undefined;
      readonly compactRevision?: number | undefined;
    }
  | { readonly kind: 'status-error'; readonly endpoint: string; readonly error: string }
  | {
      readonly kind: 'health';
      readonly endpoint: string;
      readonly seconds?: number | undefined;
      readonly error: string;
    }
  | { readonly kind: 'alarms'; readonly alarms: readonly RaisedAlarm[] }
  | { readonly kind: 'page'; readonly id: string | undefined; readonly endpoint: string; readonly set: MetricSet }
  | { readonly kind: 'cluster'; readonly clusterId: string }
  /** An error that etcdctl printed without an endpoint. */
  | { readonly kind: 'client-error'; readonly error: string }
  /** Output that is missing or unreadable. `reason` is phrased to follow the file name. */
  | { readonly kind: 'gap'; readonly reason: string };

export type LocatedRecord = SavedRecord & {
  readonly file: string;
  /** Equal for the files in one folder of one archive. */
  readonly folder: string;
  /** Records of a file with the same `run` come from one command. */
  readonly run: number;
};

export type RecordOfKind<Kind extends SavedRecord['kind']> = Extract<LocatedRecord, { readonly kind: Kind }>;

export const selectRecords = <Kind extends SavedRecord['kind']>(records: readonly LocatedRecord[], kind: Kind) =>
  records.filter((record): record is RecordOfKind<Kind> => record.kind === kind);

const unitSeconds: Readonly<Record<string, number>> = { ms: 1e-3, s: 1 };

type EndpointHealth = {
  readonly isHealthy: boolean;
  /** A Go duration. */
  readonly took?: string | undefined;
  readonly error?: string | undefined;
};

/** The record's `error` is '' for a healthy endpoint. */
export function toHealthRecord(endpoint: string, { isHealthy, took = '', error = '' }: EndpointHealth): SavedRecord {
  const [, value, unit = ''] = /^(\d+(?:\.\d+)?)([m\u00b5]?s)$/.exec(took) ?? [];
  const seconds = value === undefined ? undefined : Number(value) * (unitSeconds[unit] ?? 1e-6);
  return { kind: 'health', endpoint, seconds, error: isHealthy ? '' : error.trim() || 'unhealthy' };
}
