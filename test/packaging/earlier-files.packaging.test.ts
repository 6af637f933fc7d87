import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import { expect, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { parseConfig } from '../../src/cli/options/parse-config.ts';
import { parseObjects } from '../manifests/objects.ts';

/** Files of earlier releases that stay on hosts and in clusters after an upgrade. */
const files = readdirSync('test/released', { recursive: true, encoding: 'utf8' })
  .filter((path) => /^[^/]+\/(systemd|manifests)\//.test(path))
  .map((path) => ({ path, text: () => readFileSync(join('test/released', path), 'utf8') }));

test.each(files.filter(({ path }) => path.endsWith('systemd/config.yaml')))(
  '$path is still valid, including every key it documents',
  ({ path, text }) => {
    const config = parseConfig(text().replace(/^#(?=\w| {2})/gm, ''), path);
    expect(config.thresholds?.metrics?.walFsyncP99).toEqual({ warning: 0.01, critical: 0.5 });
  },
);

test('the configuration in every earlier ConfigMap is still valid', () => {
  const maps = files
    .filter(({ text, path }) => path.endsWith('.yaml') && /^kind: ConfigMap$/m.test(text()))
    .flatMap(({ path, text }) => parseObjects(text()).map((object) => ({ path, object: object as ConfigMap })));
  const configs = maps.flatMap(({ path, object }) => {
    const text = object.data?.['config.yaml'];
    return text === undefined ? [] : { path, text };
  });
  expect(configs.length).toBeGreaterThan(5);
  for (const { path, text } of configs) expect(() => parseConfig(text, path), path).not.toThrow();
});

test('serve accepts every flag used by earlier units and drop-ins', async () => {
  const help = (await runProgram(['serve', '--help'])).stdout + (await runProgram(['help', 'connection'])).stdout;
  const started = files
    .filter(({ path }) => /\.(service|conf)$/.test(path))
    .flatMap(({ text }) => text().match(/^ExecStart=\S*etcdoc .*(?:\\\n.*)*/gm) ?? []);
  expect(started.length).toBeGreaterThan(4);
  const flags = new Set(started.join('\n').match(/--[\w-]+/g));
  expect([...flags].filter((flag) => !help.includes(`${flag} `))).toEqual([]);
});
