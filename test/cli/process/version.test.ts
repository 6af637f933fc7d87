import { expect, test } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { checkNodeVersion } from '../../../src/cli/process/version.ts';

test('accepts the Node.js versions that the package declares, and rejects older ones', () => {
  const major = Number(manifest.engines.node.replace('>=', ''));
  expect(() => checkNodeVersion(`${major}.0.0`)).not.toThrow();
  expect(() => checkNodeVersion(`${major - 1}.99.0`)).toThrow('is too old');
});
