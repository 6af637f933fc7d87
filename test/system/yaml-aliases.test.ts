import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseYamlTree } from '../../src/cli/options/yaml-tree.ts';
import { parseGoYaml } from '../../src/etcd/discovery/go-yaml/parse.ts';
import { readKubeContext } from '../../src/etcd/kubernetes/kubeconfig.ts';
import { parseObjectYaml } from '../../src/tools/diagnostics/object/yaml.ts';
import { makeTempDirectory } from '../tools/diagnostics/log-files.ts';

const kubeconfig = `current-context: c
defaults: &defaults {server: "https://192.0.2.1:6443"}
clusters: [{name: c, cluster: {<<: *defaults}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
many: [${Array(500).fill('*defaults')}]
`;

const readKubeconfig = (text: string) =>
  readKubeContext({ files: [join(makeTempDirectory({ config: text }), 'config')], isChosen: true, isOnlySource: true });

const readers: readonly [string, (text: string) => unknown][] = [
  ['a kubeconfig', readKubeconfig],
  ["etcdoc's config", (text) => parseYamlTree(text, 'config')],
  ["etcd's config", parseGoYaml],
  ['an object', parseObjectYaml],
];

const nested = Array.from(
  { length: 10 },
  (_, at) => `a${at + 1}: &a${at + 1} [${Array(9).fill(`*a${at}`).join(', ')}]\n`,
);
const bombs = [
  `a0: &a0 []\n${nested.join('')}`,
  `a: &a ${'x'.repeat(50_000)}\nb: [${Array(50).fill('*a').join(', ')}]\n`,
];

test.each(readers)('%s can have aliases, up to a size limit', (_, read) => {
  expect(read(kubeconfig)).toBeDefined();
  for (const bomb of bombs) expect(() => read(kubeconfig + bomb)).toThrow('aliases expand to more than 2 MiB');
});

test('a kubeconfig can have merge keys, but no alias to itself', () => {
  expect(readKubeconfig(kubeconfig).cluster.server).toBe('https://192.0.2.1:6443');
  expect(() => readKubeconfig(`${kubeconfig}a: &a [*a]\n`)).toThrow('line 6: aliases expand');
});
