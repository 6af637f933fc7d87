import type { Severity } from '../core/severity.ts';
import type { Cause } from '../view/cause.ts';
import type { Alert } from '../view/finding.ts';
import type { AlertChangeKind } from './alerts.ts';

/** The daemon logs each notification and sends it to every output. */
export type AlertNotification = {
  readonly kind: 'alert';
  readonly at: number;
  readonly state: 'firing' | 'resolved';
  /** Why it is sent: the alert changed, or the repeat interval has passed. */
  readonly occasion: AlertChangeKind | 'repeated';
  readonly alert: Alert;
  /** The finding cannot be measured, or it has disappeared and the alert is about to resolve. */
  readonly isFindingGone?: boolean | undefined;
  /** The current severity. `alert.severity` is the worst so far. */
  readonly severity: Severity;
  /** Undefined without a member list. */
  readonly clusterId?: string | undefined;
  /** Undefined if the subject is the cluster, an endpoint or a file. */
  readonly memberId?: string | undefined;
  /** The member's client endpoint. Undefined for cluster alerts. */
  readonly endpoint?: string | undefined;
  readonly cause?: Cause | undefined;
  /** The URL of the alert's runbook section. The daemon adds it. */
  readonly runbook?: string | undefined;
};

/** A periodic signal that the daemon is running. */
export type Heartbeat = {
  readonly kind: 'heartbeat';
  readonly at: number;
  readonly status: 'initializing' | 'healthy' | 'unhealthy' | 'unknown' | 'stale';
  /** The number of firing alerts. */
  readonly firing: number;
  /** The cluster in one line, as `top -b -o line` prints it. */
  readonly summary: string;
};

/** Logged without alerting, for example for a planned reboot. */
export type QuietNotification = { readonly kind: 'quiet'; readonly at: number; readonly alert: Alert };

export type Notification = AlertNotification | Heartbeat | QuietNotification;
