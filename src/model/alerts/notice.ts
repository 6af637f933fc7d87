import type { Severity } from '../basics/severity.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert } from '../view/finding.ts';
import type { AlertChangeKind } from './alerts.ts';

/** What the daemon reports of one alert at one moment: a log line, and a message to every output. */
export type AlertNotice = {
  readonly kind: 'alert';
  /** Wall ms. */
  readonly at: number;
  readonly state: 'firing' | 'resolved';
  /** Why it is reported now: the alert changed, or it still fires and was last reported long enough ago. */
  readonly occasion: AlertChangeKind | 'repeated';
  readonly alert: Alert;
  /** Whether the finding behind it is missing now: it cannot be measured, or is gone and the alert waits for its end. */
  readonly findingGone?: boolean | undefined;
  /** Severity now; `alert.severity` is the worst it has reached. */
  readonly severity: Severity;
  /** The member it is about; undefined for the cluster, an endpoint, a file. */
  readonly memberId?: string | undefined;
  /** Where the member it is about was asked; undefined for the cluster. */
  readonly endpoint?: string | undefined;
  /** The likeliest cause that accounts for it. */
  readonly cause?: Cause | undefined;
};

/** A regular sign that the daemon runs, with the state of the cluster. */
export type Heartbeat = {
  readonly kind: 'heartbeat';
  /** Wall ms. */
  readonly at: number;
  readonly status: 'initializing' | 'healthy' | 'unhealthy' | 'unknown' | 'stale';
  /** Number of alerts that fire. */
  readonly firing: number;
  /** The cluster in one line, as `top -b -o line` prints it. */
  readonly summary: string;
};

/** What is worth a line in the log and no alert: a planned reboot. */
export type QuietNotice = { readonly kind: 'quiet'; readonly at: number; readonly alert: Alert };

export type Notice = AlertNotice | Heartbeat | QuietNotice;
