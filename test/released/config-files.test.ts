import { globSync, readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { expect, test } from 'vitest';
import { parseConfig } from '../../src/cli/options/parse-config.ts';

const configMaps = globSync('test/released/*/manifests/**/config.yaml');

test('every release has ConfigMaps', () => expect(configMaps.length).toBeGreaterThan(20));

test.each(configMaps)('the config in %s loads', (file) => {
  const { data } = load(readFileSync(file, 'utf8')) as { data: Record<string, string> };
  const text = data['config.yaml'] ?? expect.fail('no config.yaml');
  expect(parseConfig(text, file, {})).toMatchObject({ file });
});
