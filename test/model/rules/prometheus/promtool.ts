import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withLock } from '../../../../lab/lock.ts';
import { unpackFromSuite } from '../../../../lab/servers/apt.ts';
import { resolveCachePath } from '../../../../lab/servers/cache.ts';
import type { EvaluatedAlert, Scene } from '../evaluate-scene.ts';

/** Checks with promtool that `expected` lists the alerts at each step. Returns its output if not, and '' otherwise. */
export async function findPromtoolMismatches(
  rulesFile: string,
  scene: Scene,
  expected: readonly (readonly EvaluatedAlert[])[],
): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-rules-'));
  try {
    const file = join(directory, 'test.yaml');
    // JSON is valid YAML and avoids quoting problems.
    writeFileSync(file, JSON.stringify(buildTestFile(rulesFile, scene, expected)));
    return await runPromtool(await resolvePromtool(), file);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Uses Debian 12's Prometheus 2.42, because later releases extrapolate a counter that starts near zero differently. */
async function resolvePromtool(): Promise<string> {
  const unpacked = resolveCachePath('prometheus');
  await withLock(`${unpacked}.lock`, async () => {
    if (!existsSync(unpacked)) await unpackFromSuite('bookworm', ['prometheus'], unpacked);
  });
  return join(unpacked, 'usr/bin/promtool');
}

function buildTestFile(
  rulesFile: string,
  { series, stepSeconds }: Scene,
  expected: readonly (readonly EvaluatedAlert[])[],
) {
  const step = `${stepSeconds}s`;
  return {
    rule_files: [rulesFile],
    evaluation_interval: step,
    tests: [
      {
        interval: step,
        input_series: series.map(({ name, labels, values }) => ({
          series: name + formatLabels(labels),
          values: formatValues(values),
        })),
        promql_expr_test: expected.map((alerts, index) => ({
          expr: 'ALERTS',
          eval_time: `${index * stepSeconds}s`,
          exp_samples: alerts.map(({ state, labels }) => ({
            labels: `ALERTS${formatLabels({ ...labels, alertstate: state })}`,
            value: 1,
          })),
        })),
      },
    ],
  };
}

const formatLabels = (labels: Readonly<Record<string, string>>): string =>
  `{${Object.entries(labels)
    .map(([label, text]) => `${label}=${JSON.stringify(text)}`)
    .join(',')}}`;

/** Writes a staleness marker where a series disappears, as Prometheus does after a failed scrape. */
function formatValues(values: readonly (number | undefined)[]): string {
  return values
    .map((value, index) => value?.toString() ?? (index > 0 && values[index - 1] !== undefined ? 'stale' : '_'))
    .join(' ');
}

function runPromtool(promtool: string, file: string): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(promtool, ['test', 'rules', file], { maxBuffer: 1e8 }, (error, stdout, stderr) => {
      if (!error) resolve('');
      else if (typeof error.code === 'number') resolve(`${stdout}${stderr}`);
      else reject(error);
    });
  });
}
