/** The outcome of one test file in one vitest project. */
export type FileResult = {
  readonly project: string;
  readonly file: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly passed: number;
  /** Full test names, each with its error. */
  readonly failed: readonly string[];
  /** Full test names. */
  readonly skipped: readonly string[];
};

/** The only tests that CI may skip. Each pattern is matched against "project file > test name". */
const allowedSkips: readonly { readonly test: RegExp; readonly reason: string }[] = [
  {
    test: /^bun \S+password-rule\.test\.ts > an endpoint that discovery found /,
    reason: 'Bun runs tests in threads, which cannot switch users',
  },
  {
    test: /^bun \S+(host-names\.test\.ts > without netlink|host-addresses\.test\.ts > for a name that no server knows)/,
    reason: "Bun's built-in modules cannot be mocked",
  },
  { test: /^\S+ \S+manifests-upgrade\.slow\.test\.ts > /, reason: 'kube-apiserver needs micromamba' },
];

/** Lists the most expensive files, the skips and the failures, and ends with the totals. In CI an unlisted skip fails. */
export function summarize(
  results: readonly FileResult[],
  { isCi }: { readonly isCi: boolean },
): { readonly lines: readonly string[]; readonly isGreen: boolean } {
  const listTests = (state: 'failed' | 'skipped') =>
    results.flatMap((result) => result[state].map((name) => `${result.project} ${result.file} > ${name}`));
  const failures = listTests('failed').map((name) => `FAILED ${name}`);
  const skips: string[] = [];
  for (const name of listTests('skipped')) {
    const allowed = allowedSkips.find(({ test }) => test.test(name));
    if (isCi && allowed === undefined) failures.push(`FAILED ${name} (skipped, and not in allowedSkips)`);
    else skips.push(`skipped ${name}${allowed ? ` (${allowed.reason})` : ''}`);
  }
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const totals = `${passed} passed, ${failures.length} failed, ${skips.length} skipped`;
  const costliest = results.toSorted((a, b) => b.cpuSeconds - a.cpuSeconds).slice(0, 10);
  return {
    lines: ['Most expensive files:', ...costliest.map(formatCost), ...skips, ...failures, totals],
    isGreen: passed > 0 && failures.length === 0,
  };
}

export function formatCost({ seconds, cpuSeconds, project, file }: FileResult): string {
  const cell = (value: number) => value.toFixed(1).padStart(5);
  return `${cell(seconds)} s, ${cell(cpuSeconds)} s CPU  ${project} ${file}`;
}
