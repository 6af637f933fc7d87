import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type ProcessResult, runProgram } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import type { MetricEntry } from '../../../src/model/metrics/registry/entry.ts';
import { metricRegistry } from '../../../src/model/metrics/registry.ts';
import { measureWidth } from '../../../src/text/width.ts';
import { checkReportShape } from '../../report/check-shape.ts';

/** Runs `etcdoc check` with text output. Asserts that it fits 80 columns, has no styling and leaves stderr empty. */
export async function runTextCheck(...args: string[]): Promise<ProcessResult> {
  const result = await runProgram(['check', ...args]);
  expect(result.stderr).toBe('');
  // A single word, such as a long address, is not wrapped.
  const wide = result.stdout.split('\n').filter((line) => measureWidth(line) > 80 && /\S\s+\S/.test(line.trim()));
  // A quoted argument is not wrapped, because the command could then not be pasted.
  expect(wide.filter((line) => !line.includes('"$(etcdoc env '))).toEqual([]);
  expect(result.stdout).not.toContain('\x1b');
  return result;
}

/** Repeats `etcdoc check` until it prints this verdict, so that later assertions on the wording need no retry. */
export async function checkUntilVerdict(verdict: string, ...args: string[]): Promise<ProcessResult> {
  return retryUntilPassing(async () => {
    const result = await runTextCheck(...args);
    expect(result.stdout).toMatch(new RegExp(`^${verdict}\\b`));
    return result;
  });
}

/** Runs `etcdoc check -o json`, validates the report's schema and exit code, and returns the report. */
// biome-ignore lint/suspicious/noExplicitAny: the shape has just been checked against the schema
export async function runJsonCheck(...args: string[]): Promise<any> {
  const { code, stdout, stderr } = await runProgram(['check', '-o', 'json', ...args]);
  expect(stderr).toBe('');
  const report = JSON.parse(stdout);
  expect(checkReportShape(report)).toEqual([]);
  expect(report.exitCode).toBe(code);
  return report;
}

/**
 * Writes a config file with unreachable metric thresholds, so that a busy test machine raises no alerts. `metrics`
 * overrides single thresholds. Returns the file's path.
 */
export function writeLenientConfig(directory: string, metrics: Readonly<Record<string, unknown>> = {}): string {
  const path = join(directory, `config-${Object.keys(metrics).join('-') || 'roomy'}.yaml`);
  const withThresholds = Object.entries<MetricEntry>(metricRegistry).filter(([, { levels }]) => levels !== undefined);
  const unreachable = withThresholds.map(([id, { levels }]) => [
    id,
    levels?.below ? { warning: 0 } : { warning: 1e12, critical: 1e12 },
  ]);
  // JSON is valid YAML.
  writeFileSync(path, JSON.stringify({ thresholds: { metrics: { ...Object.fromEntries(unreachable), ...metrics } } }));
  return path;
}

/** Retries `work` until it stops throwing. On a busy machine, a member can miss a one-second window, for example. */
export async function retryUntilPassing<T>(work: () => Promise<T>): Promise<T> {
  const attempt = async () => ({ result: await work() });
  const label = 'a successful attempt';
  return (await eventually(attempt, { timeoutMs: 90_000, intervalMs: 250, label })).result;
}
