import type { KnipConfig } from 'knip';

/** What nobody uses. `knip --production` leaves out the tests: it finds what only they use. */
const config: KnipConfig = ({ production }) => ({
  workspaces: {
    '.': {
      entry: [
        'src/cli/main.ts!',
        // The build puts these in place of parts of Ink.
        'src/ui/ink/{log-update,output,string-width}.ts!',
        'scripts/*.{js,ts}!',
        // vitest loads these by path.
        'scripts/test/reporter.ts',
        'test/setup/*.ts',
        // Tests start these as programs of their own.
        'test/lab/hold-cluster.ts',
        'test/terminal/broken-screen.ts',
        'test/ui/refreshes.tsx',
      ],
      project: ['src/**/*.{ts,tsx}!', 'scripts/**/*.ts', 'test/**/*.{ts,tsx}', '!test/**/gen/**'],
    },
  },
  // A test may look at a part of what the program uses.
  ignoreExportsUsedInFile: production === true,
  // Used by their place in node_modules; string-width is the one that Ink brings.
  ignoreDependencies: ['etcdoc-runtimes', 'patch-package', 'string-width'],
  // This workspace has no code. test/scripts/bundle.test.ts compares its dependencies with the bundle.
  ignoreWorkspaces: ['scripts/bundled'],
  exclude: ['binaries'],
});

export default config;
