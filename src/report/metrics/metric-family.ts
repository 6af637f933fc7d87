import { clean, redactUrls } from '../../text/clean.ts';

type FamilyLabels = Readonly<Record<string, string>>;

/** A metric of /metrics and its series. The constructors below sanitize labels and omit missing values. */
export type ExportedFamily = {
  readonly name: string;
  readonly type: 'gauge' | 'counter';
  readonly help: string;
  readonly series: readonly FamilySeries[];
};

type FamilySeries = { readonly labels: FamilyLabels; readonly value: number };

/** In UTF-16 code units. etcd does not limit the length of names. */
const maxLabelLength = 200;

type Series = Iterable<readonly [labels: FamilyLabels, value: number | bigint | boolean | undefined]>;

/** An unknown value gets no series, because unknown is not zero. */
function createFamily(type: ExportedFamily['type'], name: string, help: string, series: Series): ExportedFamily {
  const present: FamilySeries[] = [];
  for (const [labels, value] of series) {
    const number = value === undefined ? Number.NaN : Number(value);
    if (!Number.isFinite(number)) continue;
    present.push({ labels: sanitizeLabels(labels), value: number });
  }
  return { name, type, help, series: present };
}

export const gaugeFamily = (name: string, help: string, series: Series): ExportedFamily =>
  createFamily('gauge', name, help, series);

export const scalarGauge = (name: string, help: string, value: number | bigint | boolean | undefined): ExportedFamily =>
  gaugeFamily(name, help, [[{}, value]]);

/** Converts epoch ms to seconds. */
export const timestampGauge = (name: string, help: string, at: number | undefined): ExportedFamily =>
  scalarGauge(name, help, at === undefined ? undefined : at / 1000);

export const counterFamily = (name: string, help: string, series: Series): ExportedFamily =>
  createFamily('counter', name, help, series);

/** Returns one series per state, which is 1 for the current state and 0 for the others. */
export function toStateSeries<const States extends readonly string[]>(
  label: string,
  stateNames: States,
  current: States[number],
  labels: FamilyLabels = {},
) {
  return stateNames.map((state) => [{ ...labels, [label]: state }, state === current] as const);
}

function sanitizeLabels(labels: FamilyLabels): FamilyLabels {
  return Object.fromEntries(
    Object.entries(labels)
      // Prometheus treats an empty label as absent.
      .filter(([, value]) => value !== '')
      .map(([name, value]) => [name, truncateLabel(redactUrls(clean(value.slice(0, 10 * maxLabelLength))))]),
  );
}

function truncateLabel(value: string): string {
  return value.length <= maxLabelLength
    ? value
    : `${value.slice(0, maxLabelLength).replace(/[\ud800-\udbff]$/, '')}...`;
}
