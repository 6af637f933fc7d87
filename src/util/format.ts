/** Values are stored in these base units, and converted to ms, MiB or % only for output. */
export const units = ['seconds', 'bytes', 'bytesPerSecond', 'perSecond', 'count', 'entries', 'ratio', 'cores'] as const;
export type Unit = (typeof units)[number];

/** Formats a number with its unit: "38 ms", "2.1G", "26%", "310/s". */
export function formatValue(value: number, unit: Unit): string {
  return formatters[unit](value);
}

/** Uses at least two significant digits: "0.12 ms", "38 ms", "1.2 s". A minute or more is formatted as a duration. */
export function formatSeconds(seconds: number): string {
  const size = Math.abs(seconds);
  if (size === 0) return '0 ms';
  if (size < 0.9995) return `${formatSignificant(seconds * 1000)} ms`;
  return size < 59.5 ? `${formatSignificant(seconds)} s` : formatDuration(seconds);
}

/** Uses up to two units: "45s", "4m31s", "2h05m", "6d04h". Values below ten seconds get a decimal: "4.2s". */
export function formatDuration(seconds: number): string {
  if (seconds < 0) return `-${formatDuration(-seconds)}`;
  if (seconds < 9.95) return `${trimZeros(seconds.toFixed(1))}s`;
  const rounded = Math.round(seconds);
  if (rounded < 60) return `${rounded}s`;
  if (rounded < 3600) return `${Math.floor(rounded / 60)}m${pad2(rounded % 60)}s`;
  if (rounded < 86_400) return `${Math.floor(rounded / 3600)}h${pad2(Math.floor((rounded % 3600) / 60))}m`;
  return `${Math.floor(rounded / 86_400)}d${pad2(Math.floor((rounded % 86_400) / 3600))}h`;
}

/** Bytes in powers of 1024: "512B", "412M", "2.1G". */
export function formatBytes(bytes: number): string {
  return formatScaled(bytes, 1024, ['B', 'K', 'M', 'G', 'T', 'P']);
}

/** Counts in powers of 1000, with one decimal below ten: "0", "312", "1k", "9.2k", "8.4M". */
export function formatCount(count: number): string {
  return formatScaled(count, 1000, ['', 'k', 'M', 'G', 'T', 'P']).replace('.0', '');
}

/** Formats a percentage: "26%", "0.4%". It never rounds down to "0%" or up to "100%". */
export function formatRatio(ratio: number): string {
  const percent = ratio * 100;
  if (percent === 0) return '0%';
  if (Math.abs(percent) < 0.1) return percent > 0 ? '<0.1%' : '>-0.1%';
  if (Math.abs(percent) < 0.95) return `${percent.toFixed(1)}%`;
  const rounded = Math.round(percent);
  return `${rounded === 100 && percent < 100 ? '>99' : rounded}%`;
}

export const formatPerSecond = (rate: number): string => `${formatCount(rate)}/s`;

/** An integer with commas between the thousands: "8,412,771". */
export function formatInteger(value: bigint | number): string {
  const digits = (typeof value === 'bigint' ? value : Math.round(value)).toString();
  return digits.replace(/\B(?=(\d{3})+$)/g, ',');
}

const formatters: Readonly<Record<Unit, (value: number) => string>> = {
  seconds: formatSeconds,
  bytes: formatBytes,
  bytesPerSecond: (rate) => `${formatBytes(rate)}/s`,
  perSecond: formatPerSecond,
  count: formatCount,
  entries: formatCount,
  ratio: formatRatio,
  cores: (cores) => trimZeros(cores.toFixed(2)),
};

/** Prints one decimal below ten, and switches to the next unit rather than print four digits. */
function formatScaled(value: number, base: number, units: readonly string[]): string {
  let size = Math.abs(value);
  let power = 0;
  while (power < units.length - 1 && Math.round(size) >= 1000) {
    size /= base;
    power += 1;
  }
  const digits =
    size < 9.95 && !(power === 0 && Number.isInteger(size)) ? size.toFixed(1) : Math.round(size).toString();
  const shown = power === 0 ? trimZeros(digits) : digits;
  return `${value < 0 && Number(shown) !== 0 ? '-' : ''}${shown}${units[power]}`;
}

/** Two significant digits without an exponent, and whole numbers from 100 on, as in tables: 0.12, 4.1, 38, 127. */
function formatSignificant(value: number): string {
  if (Math.abs(value) >= 99.5) return Math.round(value).toString();
  const rounded = Number(value.toPrecision(2));
  if (Math.abs(rounded) >= 10) return rounded.toString();
  const digits = Math.max(0, 1 - Math.floor(Math.log10(Math.abs(rounded))));
  return trimZeros(rounded.toFixed(Math.min(digits, 6)));
}

const trimZeros = (digits: string): string => (digits.includes('.') ? digits.replace(/\.?0+$/, '') : digits);
const pad2 = (value: number): string => value.toString().padStart(2, '0');

/** "a, b and c". */
export function joinNames(names: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  return names.length < 2 ? (names[0] ?? '') : `${names.slice(0, -1).join(', ')} ${conjunction} ${names.at(-1)}`;
}

export function joinLabels(members: readonly { readonly label: string }[], conjunction?: 'and' | 'or'): string {
  const labels = members.map(({ label }) => label);
  return joinNames(labels, conjunction);
}

export const joinLabelsWithCommas = (members: readonly { readonly label: string }[]): string =>
  members.map(({ label }) => label).join(', ');

export const formatTimes = (count: number): string => (count === 1 ? 'once' : `${formatInteger(count)} times`);

/** A leading `#` becomes the count: `plural(3, '# member')` is "3 members", and `plural([a], 'is', 'are')` is "is". */
export function plural(items: number | readonly unknown[], one: string, many = `${one}s`): string {
  const count = typeof items === 'number' ? items : items.length;
  const form = count === 1 ? one : many;
  return form.startsWith('#') ? formatInteger(count) + form.slice(1) : form;
}

/** Formats a table cell, with a dash for an unknown value. */
export const orDash = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? '-' : format(value);

/** "20s to 31s", or one duration if the shortest and the longest read the same. */
export function formatDurationRange(seconds: readonly number[]): string {
  const shortest = formatDuration(Math.min(...seconds));
  const longest = formatDuration(Math.max(...seconds));
  return shortest === longest ? longest : `${shortest} to ${longest}`;
}
