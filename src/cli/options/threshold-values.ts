import { parseDuration } from '../../util/duration.ts';
import type { Unit } from '../../util/format.ts';
import { getOwn } from '../../util/json.ts';
import { getNumberHint, parseFiniteNumber } from './user-input.ts';

/**
 * Parses a threshold to the base unit: a plain number, or one with a suffix that fits `unit`. Returns undefined for
 * anything else, including a negative value and an ambiguous suffix, such as `500m` or `2Gb` for bytes.
 */
export function parseThreshold(text: string, unit: Unit): number | undefined {
  const value = parseFiniteNumber(text) ?? parseWithSuffix(text.trim(), unit);
  return value !== undefined && Number.isFinite(value) && value >= 0 ? value : undefined;
}

/** Explains why `parseThreshold` rejected the text. It does not quote the text, which could be a misplaced secret. */
export function explainBadThreshold(text: string, unit: Unit): string {
  if ((parseFiniteNumber(text) ?? 0) < 0) return 'must be at least 0';
  const { noun, examples } = thresholdSyntax[unit];
  return `is not ${noun}: ${getNumberHint(text, `use ${examples}`)}`;
}

type Suffixes = Readonly<Record<string, number>>;

const countSuffixes: Suffixes = { '': 1, k: 1e3, K: 1e3, M: 1e6, G: 1e9, T: 1e12 };

/** A bare letter is a power of 1024, because etcdoc prints sizes that way. */
const byteSuffixes: Suffixes = Object.fromEntries([
  ['', 1],
  ['B', 1],
  ['kB', 1000],
  ...['K', 'M', 'G', 'T'].flatMap((letter, index) => [
    ...['', 'i', 'iB'].map((ending) => [letter + ending, 1024 ** (index + 1)]),
    [`${letter}B`, 1000 ** (index + 1)],
  ]),
]);

const periodSeconds = { s: 1, min: 60, h: 3600, d: 86_400 };

const toRateSuffixes = (amounts: Suffixes): Suffixes =>
  Object.fromEntries(
    Object.entries(periodSeconds).flatMap(([period, seconds]) =>
      Object.entries(amounts).map(([suffix, factor]) => [`${suffix}/${period}`, factor / seconds]),
    ),
  );

type Syntax = { readonly noun: string; readonly examples: string; readonly listSuffixes?: () => Suffixes };

const countSyntax: Syntax = { noun: 'a count', examples: '500, 1.5k or 2M', listSuffixes: () => countSuffixes };

export const thresholdSyntax: Readonly<Record<Unit, Syntax>> = {
  seconds: { noun: 'a duration', examples: '20ms, 2s, 5m or 30d' },
  bytes: { noun: 'a size', examples: '512MiB, 6GiB or 2GB', listSuffixes: () => byteSuffixes },
  bytesPerSecond: {
    noun: 'a data rate',
    examples: '10MiB/s or 1GB/h',
    listSuffixes: () => toRateSuffixes(byteSuffixes),
  },
  perSecond: {
    noun: 'a rate',
    examples: '5/s, 2k/s or 30/min',
    listSuffixes: () => ({ ...countSuffixes, ...toRateSuffixes(countSuffixes) }),
  },
  count: countSyntax,
  entries: countSyntax,
  ratio: { noun: 'a ratio', examples: '80% or 0.8', listSuffixes: () => ({ '%': 0.01 }) },
  cores: { noun: 'a number of cores', examples: '1.5 or 500m', listSuffixes: () => ({ m: 0.001 }) },
};

function parseWithSuffix(text: string, unit: Unit): number | undefined {
  const [, digits, suffix = ''] = /^(\d+(?:\.\d+)?|\.\d+) ?([^\d\s.]\S*)$/.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const suffixes = thresholdSyntax[unit].listSuffixes?.();
  const value =
    suffixes === undefined
      ? (parseDuration(digits + suffix) ?? Number.NaN) / 1000
      : Number(digits) * (getOwn(suffixes, suffix) ?? Number.NaN);
  // Removes the rounding error, so that 57% equals 0.57.
  return Number.isInteger(value) ? value : Number(value.toPrecision(15));
}
