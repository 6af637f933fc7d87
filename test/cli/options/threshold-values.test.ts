import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readDefragSettings } from '../../../src/cli/options/defrag-settings.ts';
import { parseConfig } from '../../../src/cli/options/parse-config.ts';
import { parseThreshold, thresholdSyntax } from '../../../src/cli/options/threshold-values.ts';
import { readThresholds } from '../../../src/cli/options/thresholds.ts';
import { checks, findCheckUnit, thresholdChecks } from '../../../src/model/checks/checks.ts';
import { formatValue, type Unit, units } from '../../../src/util/format.ts';

describe('parseThreshold', () => {
  const accepted: Record<Unit, Record<string, number>> = {
    seconds: { '20ms': 0.02, '20 ms': 0.02, '2s': 2, '5m': 300, '4m31s': 271, '30d': 2_592_000, '0.02': 0.02 },
    bytes: { '6GiB': 6 * 2 ** 30, '512Mi': 2 ** 29, '2GB': 2e9, '500M': 500 * 2 ** 20, '1.5 KiB': 1536, '8e9': 8e9 },
    bytesPerSecond: { '10MiB/s': 10 * 2 ** 20, '60K/min': 1024, '3.6GB/h': 1e6, '50000': 50_000 },
    perSecond: { '5/s': 5, '1.2k/s': 1200, '30/min': 0.5, '8k': 8000 },
    count: { '1k': 1000, '500M': 5e8, '0': 0 },
    entries: { '2.5k': 2500 },
    ratio: { '80%': 0.8, '57%': 0.57, '0.5 %': 0.005, '0.8': 0.8 },
    cores: { '500m': 0.5, '2': 2 },
  };
  test.each(units)('converts %s to the base unit', (unit) => {
    const parsed = Object.keys(accepted[unit]).map((text) => [text, parseThreshold(text, unit)]);
    expect(Object.fromEntries(parsed)).toEqual(accepted[unit]);
  });

  test.each<[Unit, string[]]>([
    ['seconds', ['500M', '1k', '80%', '5/s', '6GiB', '2 0ms', '-1s', 'ms', '1,5s', '']],
    ['bytes', ['500m', '2Gb', '2gb', '1k', '20ms', '80%', '10MiB/s', '1constructor']],
    ['bytesPerSecond', ['10MiB', '10Mb/s', '10MiB/m']],
    ['perSecond', ['5s', '5MiB/s', '5%']],
    ['count', ['5m', '1Ki', '5/s', '1,000', '1e999', '-1']],
    ['ratio', ['80ms', '1k', '80%%']],
    ['cores', ['50%', '1M']],
  ])('rejects what is ambiguous or does not fit %s', (unit, texts) =>
    expect(texts.filter((text) => parseThreshold(text, unit) !== undefined)).toEqual([]),
  );

  test.each(units)('accepts the examples that its error gives for %s', (unit) => {
    for (const example of thresholdSyntax[unit].examples.split(/, | or /))
      expect(parseThreshold(example, unit)).toBeGreaterThan(0);
  });

  const anyUnit = fc.constantFrom(...units);

  test('reads what etcdoc prints, to the printed precision', async () => {
    const values = fc.double({ min: 0, max: 13, noNaN: true }).map((power) => 10 ** power);
    const scales: Partial<Record<Unit, number>> = { seconds: 1e-4, ratio: 1 };
    await fc.assert(
      fc.property(anyUnit, values, (unit, size) => {
        const value = unit === 'ratio' ? 0.1 + (size % 0.89) : size * (scales[unit] ?? 1);
        const parsed = parseThreshold(formatValue(value, unit), unit) ?? Number.NaN;
        expect(Math.abs(parsed / value - 1)).toBeLessThan(0.06);
      }),
    );
  });

  test('keeps plain numbers, and returns nothing negative or infinite for any text', async () => {
    const plain = fc.double({ min: 0, noNaN: true, noDefaultInfinity: true });
    const texts = fc.stringMatching(/^[-\d.e ]{0,6}[a-zA-Z%/]{0,5}$/);
    await fc.assert(
      fc.property(anyUnit, plain, texts, (unit, value, text) => {
        expect(parseThreshold(String(value), unit)).toBe(value);
        const parsed = parseThreshold(text, unit) ?? 0;
        expect(parsed >= 0 && Number.isFinite(parsed)).toBe(true);
      }),
    );
  });
});

test('exactly the checks with thresholds have a unit', () =>
  expect(checks.map(({ id }) => id).filter((id) => findCheckUnit(id) !== undefined)).toEqual(thresholdChecks));

describe('units', () => {
  const read = (text: string, env = {}) => readThresholds(env, parseConfig(text, 'c.yaml'));
  const custom = 'metrics: { a: { rate: a_bytes_total }, b: { gauge: b, unit: seconds } }';

  test.each([
    ['metrics.walFsyncP99.warning', '20ms', '0.02'],
    ['metrics.quotaUsedRatio.critical', '97%', '0.97'],
    ['metrics.a.warning', '10MiB/s', '10485760'],
    ['metrics.b.warning', '5m', '300'],
    ['checks.cert-expiry.warning', '60d', '5184000'],
    ['checks.disk-space.warning', '6GiB', '6442450944'],
    ['checks.follower-lag.critical', '20k', '20000'],
    ['max_db_size_bytes', '2GB', '2000000000'],
  ])('work in thresholds.%s', (key, withUnit, plain) =>
    expect(read(`${custom}\nthresholds.${key}: ${withUnit}`)).toEqual(read(`${custom}\nthresholds.${key}: ${plain}`)),
  );

  test('work in variables and in the flags of defrag', () => {
    expect(read('', { FSYNC_LATENCY_SECONDS: '250ms' })?.metrics?.walFsyncP99?.critical).toBe(0.25);
    expect(readDefragSettings({ disalarmThreshold: '80%', etcdStorageQuotaBytes: '8GiB' }, {})).toMatchObject({
      disalarmThreshold: 0.8,
      etcdStorageQuotaBytes: 2 ** 33,
    });
  });

  test.each([
    ['metrics.walFsyncP99: { warning: 6GiB }', 'walFsyncP99.warning): is not a duration: use 20ms, 2s, 5m or 30d'],
    ['checks.disk-space: { warning: 10%, critical: 1G }', 'disk-space.warning): is not a size: use 512MiB'],
    ['checks.fragmentation: { warning: [1] }', 'fragmentation.warning): is not a ratio: use 80% or 0.8'],
    ['metrics.a: { warning: 5s }', 'a.warning): is not a data rate: use 10MiB/s'],
    ['metrics.walFsyncP99: { warning: 1s, critical: 500ms }', 'a critical threshold that triggers before the warning'],
  ])('thresholds.%s is an error', (text, error) => expect(() => read(`${custom}\nthresholds.${text}`)).toThrow(error));
});

test('accept_modest_disks sets no threshold', () => {
  const read = (value: boolean) =>
    readThresholds({}, parseConfig(`thresholds.accept_modest_disks: ${value}`, 'c.yaml'));
  expect([read(true), read(false)]).toEqual([{ metrics: {}, acceptsModestDisks: true }, undefined]);
});
