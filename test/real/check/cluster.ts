import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type MetricEntry, metricRegistry } from '../../../src/model/metrics/registry.ts';
import { measureWidth } from '../../../src/text/width.ts';
import { type Ended, runProgram } from '../../cli/program.ts';
import { eventually } from '../../lab/wait.ts';
import { checkReportShape } from '../../report/check-shape.ts';

/** Runs `etcdoc check` as text and fails when the report is wider than 80 columns, styled, or stderr holds a word. */
export async function checkedText(...args: string[]): Promise<Ended> {
  const ended = await runProgram(['check', ...args]);
  expect(ended.stderr).toBe('');
  // An address that is longer than a line is not broken.
  const wide = ended.stdout.split('\n').filter((line) => measureWidth(line) > 80 && /\S\s+\S/.test(line.trim()));
  // A quoted argument is never wrapped, because it would no longer paste.
  expect(wide.filter((line) => !line.includes('"$(etcdoc env '))).toEqual([]);
  expect(ended.stdout).not.toContain('\x1b');
  return ended;
}

/** Runs `etcdoc check` as text until it gives this verdict. Assertions on the wording then fail at once, not after a timeout. */
export async function checkUntilVerdict(verdict: string, ...args: string[]): Promise<Ended> {
  return patiently(async () => {
    const ended = await checkedText(...args);
    expect(ended.stdout).toMatch(new RegExp(`^${verdict}\\b`));
    return ended;
  });
}

/** What a report says of `etcdoc check -o json`, once its shape and exit code are seen to be those promised. */
// biome-ignore lint/suspicious/noExplicitAny: the shape has just been checked against the schema
export async function checkedJson(...args: string[]): Promise<any> {
  const { code, stdout, stderr } = await runProgram(['check', '-o', 'json', ...args]);
  expect(stderr).toBe('');
  const report = JSON.parse(stdout);
  expect(checkReportShape(report)).toEqual([]);
  expect(report.exitCode).toBe(code);
  return report;
}

/** A config file without bounds that the machine which runs the tests could reach by itself, but for those given. */
export function roomyConfig(directory: string, metrics: Readonly<Record<string, unknown>> = {}): string {
  const path = join(directory, `config-${Object.keys(metrics).join('-') || 'roomy'}.yaml`);
  const bounded = Object.entries<MetricEntry>(metricRegistry).filter(([, { levels }]) => levels !== undefined);
  const never = bounded.map(([id, { levels }]) => [
    id,
    levels?.below ? { warning: 0 } : { warning: 1e12, critical: 1e12 },
  ]);
  // YAML reads JSON.
  writeFileSync(path, JSON.stringify({ thresholds: { metrics: { ...Object.fromEntries(never), ...metrics } } }));
  return path;
}

/** Tries again what a busy machine spoils, such as a member that got no time to answer within a window of a second. */
export async function patiently<T>(work: () => Promise<T>): Promise<T> {
  const once = async () => ({ result: await work() });
  const label = 'a run that the machine did not spoil';
  return (await eventually(once, { timeoutMs: 90_000, intervalMs: 250, label })).result;
}
