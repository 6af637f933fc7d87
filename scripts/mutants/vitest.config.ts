import { defineConfig } from 'vitest/config';

// The quick tests of the gate and the look-back. A mutant that only a slower test kills counts as a survivor.

export default defineConfig({
  test: {
    include: [
      'test/model/maintenance/*.test.ts',
      'test/model/actions/{drain-ready,plans}.test.ts',
      'test/collector/background/look-back*.test.ts',
      'test/model/history/past*.test.ts',
    ],
    exclude: ['test/model/maintenance/{*.slow,upgrade-*,stage-*,defrag-*}.test.ts'],
    isolate: false,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    setupFiles: ['test/setup/each-file.ts'],
    testTimeout: 300_000,
    env: { ETCDOC_TEST_TIER: 'unit' },
  },
});
