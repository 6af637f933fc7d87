/**
 * Whether the tests run on Bun (`npm run test:variants`). There, built-in modules cannot be mocked, and tests run in
 * threads, which cannot switch users.
 */
export const onBun = 'bun' in process.versions;

/** The command that runs a project file, or a module passed with `-e`, on the same runtime as the tests. */
export const runtimeCommand: readonly [string, ...string[]] = [
  process.execPath,
  ...(onBun ? [] : ['--disable-warning=ExperimentalWarning']),
];

/** Keeps `npm test` working on a machine that has only Node.js. */
export function refuseInUnitTier(need: string): void {
  if (process.env.ETCDOC_TEST_TIER === 'unit')
    throw new Error(`A unit test cannot use ${need}. Rename the file to *.live.test.ts.`);
}
