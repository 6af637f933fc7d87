/** The state of a value relative to its thresholds. `unknown` is never drawn, exported or counted as ok. */
export type Level = 'ok' | 'warning' | 'critical' | 'unknown';

export type Severity = 'info' | 'warning' | 'critical';

const severityRank: Readonly<Record<Severity, number>> = { info: 0, warning: 1, critical: 2 };

/** A higher rank is worse. */
export const levelRank: Readonly<Record<Level, number>> = { ok: 0, unknown: 1, warning: 2, critical: 3 };

/** For sorting, worst first: negative when `a` is worse than `b`, 0 when they are equal. */
export const compareSeverity = (a: Severity, b: Severity): number => severityRank[b] - severityRank[a];

export const sortBySeverity = <T extends { readonly severity: Severity }>(items: readonly T[]): T[] =>
  items.toSorted((a, b) => compareSeverity(a.severity, b.severity));

export const maxSeverity = (a: Severity, b: Severity): Severity => (compareSeverity(a, b) <= 0 ? a : b);

export const isBreached = (level: Level): level is 'warning' | 'critical' =>
  level === 'warning' || level === 'critical';

export const severityLabels = {
  critical: 'CRIT',
  warning: 'WARN',
  info: 'INFO',
  ok: 'OK',
  unknown: 'UNKNOWN',
} as const satisfies Readonly<Record<Level | Severity, string>>;

const markers: Readonly<Record<Level | Severity, string>> = {
  critical: '!!',
  warning: '!',
  info: 'i',
  ok: '',
  unknown: '',
};

export function getSeverityMarker(severity: Level | Severity | undefined): string {
  return severity === undefined ? '' : markers[severity];
}

/** Appends the marker to a value: `12 ms !!`. */
export function withSeverityMarker(value: string, severity: Level | undefined): string {
  return `${value} ${getSeverityMarker(severity)}`.trimEnd();
}

export const getWorstSeverity = (items: readonly { readonly severity: Severity }[], min: Severity = 'info'): Severity =>
  items.reduce((worst, { severity }) => maxSeverity(worst, severity), min);
