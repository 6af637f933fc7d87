/** The units of numbers in the model; whoever prints them converts to ms, MiB or %. */
export const units = ['seconds', 'bytes', 'bytesPerSecond', 'perSecond', 'count', 'entries', 'ratio', 'cores'] as const;
export type Unit = (typeof units)[number];

/** A number with its unit, for people: "38 ms", "2.1G", "26%", "310/s". */
export function formatValue(value: number, unit: Unit): string {
  return formats[unit](value);
}

/** Seconds with two significant digits, or all digits of a whole number: "4.1 ms", "0.12 ms", "38 ms", "1.2 s"; from a minute on as a duration. */
export function formatSeconds(seconds: number): string {
  const size = Math.abs(seconds);
  if (size === 0) return '0 ms';
  if (size < 0.9995) return `${significant(seconds * 1000)} ms`;
  return size < 59.5 ? `${significant(seconds)} s` : formatDuration(seconds);
}

/** Time spans in two units: "45s", "4m31s", "2h05m", "6d04h"; below ten seconds with a tenth: "4.2s". */
export function formatDuration(seconds: number): string {
  if (seconds < 0) return `-${formatDuration(-seconds)}`;
  if (seconds < 9.95) return `${trim(seconds.toFixed(1))}s`;
  const whole = Math.round(seconds);
  if (whole < 60) return `${whole}s`;
  if (whole < 3600) return `${Math.floor(whole / 60)}m${two(whole % 60)}s`;
  if (whole < 86_400) return `${Math.floor(whole / 3600)}h${two(Math.floor((whole % 3600) / 60))}m`;
  return `${Math.floor(whole / 86_400)}d${two(Math.floor((whole % 86_400) / 3600))}h`;
}

/** Bytes in powers of 1024: "512B", "412M", "2.1G". */
export function formatBytes(bytes: number): string {
  return scaled(bytes, 1024, ['B', 'K', 'M', 'G', 'T', 'P']);
}

/** Counts in powers of 1000, with one digit after the point below ten: "0", "312", "1k", "9.2k", "8.4M". */
export function formatCount(count: number): string {
  return scaled(count, 1000, ['', 'k', 'M', 'G', 'T', 'P']).replace('.0', '');
}

/** A ratio in percent: "26%", "0.4%"; never rounded to "0%" or "100%" when it is not exactly that. */
export function formatRatio(ratio: number): string {
  const percent = ratio * 100;
  if (percent === 0) return '0%';
  if (Math.abs(percent) < 0.1) return percent > 0 ? '<0.1%' : '>-0.1%';
  if (Math.abs(percent) < 0.95) return `${percent.toFixed(1)}%`;
  const whole = Math.round(percent);
  return `${whole === 100 && percent < 100 ? '>99' : whole}%`;
}

/** "310/s", "2.1k/s", "0.2/s". */
export const formatPerSecond = (rate: number): string => `${formatCount(rate)}/s`;

/** An integer with commas between the thousands: "8,412,771". */
export function formatInteger(value: bigint | number): string {
  const digits = (typeof value === 'bigint' ? value : Math.round(value)).toString();
  return digits.replace(/\B(?=(\d{3})+$)/g, ',');
}

const formats: Readonly<Record<Unit, (value: number) => string>> = {
  seconds: formatSeconds,
  bytes: formatBytes,
  bytesPerSecond: (rate) => `${formatBytes(rate)}/s`,
  perSecond: formatPerSecond,
  count: formatCount,
  entries: formatCount,
  ratio: formatRatio,
  cores: (cores) => trim(cores.toFixed(2)),
};

/** One digit after the point below ten, none above; the next larger unit where there would be four digits. */
function scaled(value: number, base: number, units: readonly string[]): string {
  let size = Math.abs(value);
  let at = 0;
  while (at < units.length - 1 && Math.round(size) >= (at === 0 && base === 1000 ? 1000 : Math.min(base, 1000))) {
    size /= base;
    at += 1;
  }
  const digits = size < 9.95 && !(at === 0 && Number.isInteger(size)) ? size.toFixed(1) : Math.round(size).toString();
  const shown = at === 0 ? trim(digits) : digits;
  return `${value < 0 && Number(shown) !== 0 ? '-' : ''}${shown}${units[at]}`;
}

/** Two significant digits without an exponent, and whole numbers from 100 on, as in tables: 0.12, 4.1, 38, 127. */
function significant(value: number): string {
  if (Math.abs(value) >= 99.5) return Math.round(value).toString();
  const rounded = Number(value.toPrecision(2));
  if (Math.abs(rounded) >= 10) return rounded.toString();
  const digits = Math.max(0, 1 - Math.floor(Math.log10(Math.abs(rounded))));
  return trim(rounded.toFixed(Math.min(digits, 6)));
}

const trim = (digits: string): string => (digits.includes('.') ? digits.replace(/\.?0+$/, '') : digits);
const two = (value: number): string => value.toString().padStart(2, '0');

/** "a, b and c". */
export function joinNames(names: readonly string[], last: 'and' | 'or' = 'and'): string {
  return names.length < 2 ? (names[0] ?? '') : `${names.slice(0, -1).join(', ')} ${last} ${names.at(-1)}`;
}

/** "cp-1, cp-2 and cp-3". */
export const namesOf = (members: readonly { readonly label: string }[], last?: 'and' | 'or'): string =>
  joinNames(
    members.map(({ label }) => label),
    last,
  );

/** "once", "3 times". */
export const howOften = (count: number): string => (count === 1 ? 'once' : `${formatInteger(count)} times`);

/**
 * Picks the singular or the plural form. A leading `#` is replaced by the count: `plural(3, '# member')` is "3 members", and
 * `plural(members, 'is', 'are')` is "is" for one member.
 */
export function plural(items: number | readonly unknown[], one: string, many = `${one}s`): string {
  const count = typeof items === 'number' ? items : items.length;
  const form = count === 1 ? one : many;
  return form.startsWith('#') ? formatInteger(count) + form.slice(1) : form;
}
