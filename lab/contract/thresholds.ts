import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dump, load } from 'js-yaml';
import { runProgram } from '../program/program.ts';
import { type Contract, getListAt } from './contract.ts';

const recording = join(import.meta.dirname, '../../test/fixtures/recordings/basics/slow-disk.ndjson.gz');

type Config = {
  readonly thresholds: {
    readonly metrics: Readonly<Record<string, { readonly warning: number }>>;
    readonly checks: Readonly<Record<string, false>>;
  };
};

/** Renders a config file that sets a low threshold on every metric of a release and disables every second check. */
export function renderThresholdConfig(settings: Contract): string {
  const metrics = getListAt(settings, 'config', 'thresholds', 'metrics', 'keys');
  const checks = getListAt(settings, 'config', 'thresholds', 'checks', 'keys').filter((_, at) => at % 2 === 0);
  const thresholds: Config['thresholds'] = {
    metrics: Object.fromEntries(metrics.map((id) => [id, { warning: 0.001 }])),
    checks: Object.fromEntries(checks.map((id) => [id, false])),
  };
  return dump({ thresholds });
}

/** Runs `check` with a config file, and lists each reading's level, the findings and the disabled checks. */
export async function probeThresholds(config: string): Promise<Contract> {
  const { stdout, stderr } = await runProgram(['check', '-o', 'json', '--replay', recording, '--config', config]);
  if (stdout === '') throw new Error(`${config} was not read: ${stderr}`);
  const { members, findings }: CheckReport = JSON.parse(stdout);
  const { thresholds } = load(readFileSync(config, 'utf8')) as Config;
  const isOff = (id: string) => findings.every(({ check }) => check !== id);
  return {
    levels: members.flatMap(({ name, readings }) =>
      Object.entries(readings).map(([metric, { level }]) => `${name} ${metric}: ${level}`),
    ),
    findings: findings.map(({ check, severity }) => `${check}: ${severity}`),
    off: Object.keys(thresholds.checks).filter(isOff),
  };
}

type CheckReport = {
  readonly members: readonly {
    readonly name: string;
    readonly readings: Readonly<Record<string, { readonly level: string }>>;
  }[];
  readonly findings: readonly { readonly check: string; readonly severity: string }[];
};
