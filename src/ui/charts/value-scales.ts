import type { Levels } from '../../model/metrics/registry/entry.ts';
import type { Unit } from '../../util/format.ts';
import { clamp, median } from '../../util/math.ts';

/** One value per time bucket, oldest first. Undefined is a gap. */
export type BucketValues = readonly (number | undefined)[];

/** The vertical scale of filled columns. Each row has eight `steps`. */
export type ValueScale = LinearScale | LogScale;

type LinearScale = { readonly kind: 'linear'; readonly steps: number; readonly max: number };

/** The parts below and above the knee are scaled separately, so that a threshold or healthy level keeps its height. */
type LogScale = {
  readonly kind: 'log';
  readonly steps: number;
  readonly min: number;
  readonly max: number;
  readonly knee?: { readonly value: number; readonly step: number } | undefined;
};

/** The vertical scale of a line. */
export type ValueRange = { readonly min: number; readonly max: number };

export const stepsPerRow = 8;

/** A change by this factor always changes the height of a column. */
const visibleFactor = 5;

/** Latency and lag span orders of magnitude, so they get a log scale. Everything else is linear. */
export function fitStripScale(values: BucketValues, rows: number, unit: Unit, levels: Levels = {}): ValueScale {
  if (unit !== 'seconds' && unit !== 'entries') return fitLinearScale(values, rows);
  return fitLogScale(values, rows, levels);
}

/** Starts at zero and ends at a round number, so that small changes do not rescale the chart. */
export function fitLinearScale(values: BucketValues, rows: number, minimum = 0): LinearScale {
  const highest = Math.max(minimum, findHighest(values) ?? 0);
  return { kind: 'linear', steps: rows * stepsPerRow, max: highest > 0 ? roundUp(highest, linearMantissas) : 1 };
}

/** The height that a rate gets at least while it differs sharply from the usual one. */
const minChangeSteps = 6;

/**
 * The usual rate fills at most half of the height, so that a steady load does not look like a limit. An older peak is
 * cut off if it would flatten a rise or drop in progress.
 */
export function fitRateScale(values: BucketValues, rows: number): LinearScale {
  const known = listFinite(values);
  const [usual, recent] = [median(known), median(known.slice(-3))];
  const scale = fitLinearScale(values, rows, Math.max(1, 2 * usual));
  const higher = Math.max(usual, recent);
  const isChanging = higher >= 1 && higher >= (visibleFactor - 1) * Math.min(usual, recent);
  if (!isChanging || getHeight(higher, scale) >= minChangeSteps) return scale;
  return fitLinearScale([Math.max(higher, (higher * scale.steps) / (2 * minChangeSteps))], rows);
}

function fitLogScale(values: BucketValues, rows: number, { warning, critical = 0, below }: Levels): LogScale {
  const positive = listFinite(values).filter((value) => value > 0);
  const value = below ? 0 : (warning ?? critical);
  if (!(value > 0)) {
    const min = roundDown(positive.length === 0 ? 0.001 : Math.min(...positive));
    return {
      kind: 'log',
      steps: countLogSteps(rows),
      min,
      max: roundUp(Math.max(20 * min, ...positive), logMantissas),
    };
  }
  const min = roundDown(Math.min(value / 20, ...positive));
  const max = roundUp(Math.max(critical > value ? critical : 10 * value, ...positive), logMantissas);
  return createKneeScale(rows, min, value, max);
}

/** Without a fault, the scale is so narrow that one very slow operation raises its bar. */
const minMeanHeadroom = 4;
/** Jitter far below a millisecond must not look like a fault. */
const minMeanTopSeconds = 0.001;

/** Fits the scale of a disk's mean latency. Bars at the `healthy` level vary between two low steps. */
export function fitMeanScale(values: BucketValues, rows: number, healthy: number): LogScale {
  const positive = listFinite(values).filter((value) => value > 0);
  const knee = healthy > 0 ? healthy : 0.001;
  const min = roundDown(Math.min(knee / 1.5, ...positive));
  return createKneeScale(
    rows,
    min,
    knee,
    roundUp(Math.max(minMeanHeadroom * knee, minMeanTopSeconds, ...positive), linearMantissas),
  );
}

function createKneeScale(rows: number, min: number, value: number, max: number): LogScale {
  const steps = countLogSteps(rows);
  // Healthy values take at most a third of the height.
  const usualStep = rows < 3 ? 2 * rows : stepsPerRow * Math.floor(rows / 3);
  // Only a single row can be too low for a wide range. The knee then has to move.
  const step = clamp(usualStep, countNeededSteps(value / min), steps - countNeededSteps(max / value));
  return { kind: 'log', steps, min, max, knee: { value, step: clamp(step, 1, steps - 1) } };
}

/** The top step stays empty, so that the strips of two members do not merge. */
const countLogSteps = (rows: number): number => rows * stepsPerRow - 1;

const countNeededSteps = (ratio: number): number => Math.floor(Math.log(ratio) / Math.log(visibleFactor) + epsilon) + 1;

/** Returns the height of a column in steps. Every value gets at least one, because a blank is a gap. */
export function getHeight(value: number, scale: ValueScale): number {
  const exact = scale.kind === 'linear' ? (value / scale.max) * scale.steps : getLogHeight(value, scale);
  return exact > 1 ? Math.min(scale.steps, Math.ceil(exact - epsilon)) : 1;
}

function getLogHeight(value: number, { steps, min, max, knee }: LogScale): number {
  const getFraction = (from: number, to: number) => Math.log(value / from) / Math.log(to / from);
  if (knee === undefined) return getFraction(min, max) * steps;
  if (value <= knee.value) return getFraction(min, knee.value) * knee.step;
  return knee.step + getFraction(knee.value, max) * (steps - knee.step);
}

/** Changes below this share of the value are noise, and must not fill a chart. */
const minRangeShare = 0.02;

/** Returns a range with round ends around the values. */
export function fitRange(values: BucketValues, unit: Unit): ValueRange {
  const known = listFinite(values);
  const [lowest, highest] = [Math.max(0, Math.min(...known)), Math.max(0, ...known)];
  if (highest === 0) return { min: 0, max: 1 };
  const width = Math.max(highest - lowest, highest * minRangeShare);
  const isBytes = unit === 'bytes' || unit === 'bytesPerSecond';
  const base = isBytes ? 1024 ** Math.max(0, Math.floor(Math.log2(highest) / 10)) : 1;
  const step = base * roundDown(width / 4 / base);
  const min = step * Math.floor(lowest / step + epsilon);
  return { min, max: step * Math.ceil(Math.max(highest, min + width) / step - epsilon) };
}

export function findHighest(values: BucketValues): number | undefined {
  let highest: number | undefined;
  for (const value of values) if (isFiniteValue(value) && (highest === undefined || value > highest)) highest = value;
  return highest;
}

export const listFinite = (values: BucketValues): number[] => values.filter(isFiniteValue);

const isFiniteValue = (value: number | undefined): value is number => Number.isFinite(value);

const epsilon = 1e-9;
const linearMantissas = [1, 1.5, 2, 3, 5];
const logMantissas = [1, 2, 2.5, 5];

const getPowerOfTen = (value: number): number => 10 ** Math.floor(Math.log10(value) + epsilon);

function roundUp(value: number, mantissas: readonly number[]): number {
  const power = getPowerOfTen(value);
  return power * (mantissas.find((mantissa) => mantissa >= value / power - epsilon) ?? 10);
}

function roundDown(value: number): number {
  const power = getPowerOfTen(value);
  return power * ([5, 2].find((mantissa) => mantissa <= value / power + epsilon) ?? 1);
}
