/** The outcome of one test file in one vitest project. */
export type FileResult = {
  readonly project: string;
  readonly file: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly passed: number;
  /** Full test names, each with its error. */
  readonly failed: readonly string[];
  /** Full test names. A reason says why this host cannot run the test. */
  readonly skipped: readonly { readonly name: string; readonly reason?: string | undefined }[];
  /** False if the file has a test with the `safety` tag, or if its tests are unknown. */
  readonly canRetry: boolean;
  /** The failures of a first run, if the file was run again. */
  readonly flaky?: readonly string[];
};

/** More failed files than this indicate a real bug rather than flakiness. */
const maxRetriedFiles = 4;

/**
 * Selects the failed files that run once more, on an idle machine. Only tests with servers and deadlines qualify: when
 * five of them share two cores, a stall of a second or two can start an election in any cluster. A safety test never
 * qualifies, because an occasional wrong "safe to stop" is still a bug.
 */
export function selectRetries(results: readonly FileResult[]): readonly FileResult[] {
  const failed = results.filter((result) => result.failed.length > 0);
  const isRetriable = ({ project, canRetry }: FileResult) => !['unit', 'slow'].includes(project) && canRetry;
  return failed.length <= maxRetriedFiles && failed.every(isRetriable) ? failed : [];
}

/** A retry that passes replaces the first run, in which a failed hook can also have skipped tests. */
export function mergeRetry(first: FileResult, retry: readonly FileResult[]): FileResult {
  const second = retry.find(({ file }) => file === first.file);
  if (second === undefined || retry.some(({ failed }) => failed.length > 0)) return first;
  return { ...second, flaky: first.failed };
}

/** Lists the most expensive files, omissions, failures and totals. In CI, a skip without a reason is a failure. */
export function summarize(
  results: readonly FileResult[],
  { isCi, leftOut = [] }: { readonly isCi: boolean; readonly leftOut?: readonly string[] },
): { readonly lines: readonly string[]; readonly isGreen: boolean } {
  const listTests = (state: 'failed' | 'flaky') =>
    results.flatMap((result) => (result[state] ?? []).map((name) => `${result.project} ${result.file} > ${name}`));
  const failures: string[] = [];
  const flaky = listTests('flaky').map((name) => `FLAKY ${name}`);
  const skips: string[] = [];
  for (const { project, file, skipped } of results) {
    for (const { name, reason } of skipped) {
      const test = `${project} ${file} > ${name}`;
      if (isCi && reason === undefined) failures.push(`FAILED ${test} (skipped without a reason)`);
      else skips.push(`skipped ${test}${reason ? ` (${reason})` : ''}`);
    }
  }
  // Real failures come last, where a truncated log still shows them.
  failures.push(...listTests('failed').map((name) => `FAILED ${name}`));
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const totals = `${passed} passed, ${failures.length} failed, ${skips.length} skipped${flaky.length > 0 ? `, ${flaky.length} flaky` : ''}`;
  const costliest = results.toSorted((a, b) => b.cpuSeconds - a.cpuSeconds).slice(0, 10);
  return {
    lines: [
      'Most expensive files:',
      ...costliest.map(formatCost),
      ...leftOut.map((tests) => `Left out: ${tests}`),
      ...skips,
      ...flaky,
      ...failures,
      totals,
    ],
    isGreen: passed > 0 && failures.length === 0,
  };
}

export function formatCost({ seconds, cpuSeconds, project, file }: FileResult): string {
  const cell = (value: number) => value.toFixed(1).padStart(5);
  return `${cell(seconds)} s, ${cell(cpuSeconds)} s CPU  ${project} ${file}`;
}
