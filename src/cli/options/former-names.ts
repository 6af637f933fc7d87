import type { CheckId } from '../../model/basics/check-id.ts';
import type { MetricId } from '../../model/metrics/registry.ts';
import type { SettingKey, SettingRow } from './settings.ts';

type FormerSetting = Pick<SettingRow, 'config' | 'holds'> & {
  readonly now: SettingKey;
  /** Whole name of its variable, which is read before the config file. */
  readonly variable?: string;
  /** Its value in the form of today's setting. */
  readonly text?: (value: string) => string;
};

/** ★ Names that the Go etcdoc had for settings; they are read where the setting of today is not given. */
export const formerSettings: readonly FormerSetting[] = [
  { now: 'metricsUrls', config: 'etcd.metrics_url' },
  { now: 'metrics', config: 'observability.enabled', holds: 'switch' },
  { now: 'listen', config: 'observability.metrics_port', holds: 'port', text: (port) => `0.0.0.0:${port}` },
  { now: 'logFormat', config: 'logging.format', holds: ['json', 'text'] },
  { now: 'reportEvery', config: 'logging.diagnostic_interval', variable: 'DIAGNOSTIC_INTERVAL' },
];

/** ★ Variables of etcdctl 2. They are not read, as etcdctl 3 does not read them either, but etcdoc says so. */
export const etcdctl2Variables = [
  { now: 'cacert', variable: 'ETCDCTL_CA_FILE' },
  { now: 'cert', variable: 'ETCDCTL_CERT_FILE' },
  { now: 'key', variable: 'ETCDCTL_KEY_FILE' },
  { now: 'endpoints', variable: 'ETCDCTL_ENDPOINT' },
] as const satisfies readonly { now: SettingKey; variable: string }[];

/** ★ Thresholds of the Go etcdoc: key under `thresholds:`, variable, and the metric or check whose critical bound it now is. */
export const formerThresholds = [
  { key: 'fsync_latency_seconds', variable: 'FSYNC_LATENCY_SECONDS', metric: 'walFsyncP99' },
  { key: 'backend_commit_latency_seconds', variable: 'BACKEND_COMMIT_LATENCY_SECONDS', metric: 'backendCommitP99' },
  { key: 'max_leader_changes_5m', variable: 'MAX_LEADER_CHANGES_5M', check: 'leader-changes', withinSeconds: 300 },
  { key: 'max_pending_proposals', variable: 'MAX_PENDING_PROPOSALS', metric: 'proposalsPending' },
  { key: 'max_db_size_bytes', variable: 'MAX_DB_SIZE_BYTES', metric: 'dbSizeBytes' },
] as const satisfies readonly ({ key: string; variable: string } & (
  | { metric: MetricId }
  | { check: CheckId; withinSeconds: number }
))[];
