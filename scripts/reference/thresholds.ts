import type { Levels } from '../../src/model/metrics/registry/entry.ts';
import type { Unit } from '../../src/util/format.ts';

/** Returns the cells for the warning and the critical threshold. */
export const renderLevels = (levels: Levels | undefined, unit: Unit): readonly string[] =>
  [levels?.warning, levels?.critical].map((value) =>
    value === undefined ? '' : `${levels?.below ? 'below ' : ''}${formatExact(value, unit)}`,
  );

/** Unlike `formatValue`, this never rounds, and it uses the units of the config file. */
export function formatExact(value: number, unit: Unit): string {
  const [suffix, size] = scales[unit].find(([, size]) => Number.isInteger(divide(value, size)) && value >= size) ?? [];
  return size === undefined ? `${value}${baseSuffixes[unit] ?? ''}` : `${divide(value, size)}${suffix}`;
}

/** Drops the error of binary fractions: 0.07 / 0.01 is not exactly 7. */
const divide = (value: number, size: number): number => Number((value / size).toPrecision(12));

type Scale = readonly (readonly [suffix: string, size: number])[];

const byteScale: Scale = Object.entries({ GiB: 1024 ** 3, MiB: 1024 ** 2, KiB: 1024 });

/** Largest first. */
const scales: Readonly<Record<Unit, Scale>> = {
  seconds: Object.entries({ d: 86_400, h: 3600, m: 60, s: 1, ms: 0.001 }),
  bytes: byteScale,
  bytesPerSecond: byteScale.map(([suffix, size]) => [`${suffix}/s`, size]),
  ratio: [['%', 0.01]],
  perSecond: [],
  count: [],
  entries: [],
  cores: [],
};

const baseSuffixes: Readonly<Partial<Record<Unit, string>>> = {
  seconds: 's',
  bytes: 'B',
  bytesPerSecond: 'B/s',
  perSecond: '/s',
};
