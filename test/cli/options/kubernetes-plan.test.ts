import { expect, test } from 'vitest';
import { planKubernetes } from '../../../src/cli/options/kubernetes-plan.ts';
import { readSettings } from '../../../src/cli/options/read-settings.ts';
import { connectionKeys } from '../../../src/cli/options/settings.ts';

const found = { endpoints: ['https://127.0.0.1:2379'], metricsUrls: [], tls: {}, certificateFiles: [] };
const rke2 = { found, distribution: 'rke2', origin: 'discovery' } as const;
const notDiscovered = { found: undefined, origin: 'the default' };

const plan = (flags: object, env = {}, discovered?: typeof rke2 | typeof notDiscovered, isPlugin = false) =>
  planKubernetes(readSettings(connectionKeys, flags, env, undefined), discovered, isPlugin);

test("by default, the distribution's kubeconfig only adds metrics", () => {
  const expected = { files: ['/host/etc/rancher/rke2/rke2.yaml'], isChosen: false, isOnlySource: false };
  expect(plan({ hostRoot: '/host' }, {}, rke2)).toEqual(expected);
});

test.each([
  ['the flag alone', { kubeconfig: '/k' }, {}, undefined, true],
  ['the flag and exported endpoints', { kubeconfig: '/k' }, { ETCDCTL_ENDPOINTS: 'a:2379' }, undefined, true],
  [
    'the flag and a variable that turns kubeconfigs off',
    { kubeconfig: '/k' },
    { ETCDOC_NO_KUBECONFIG: '1' },
    undefined,
    true,
  ],
  ['a context and the variable', { context: 'a' }, { ETCDOC_KUBECONFIG: '/k' }, undefined, true],
  ['the flag and --endpoints', { kubeconfig: '/k', endpoints: 'a:2379' }, {}, undefined, false],
  ['the variable on a node', {}, { ETCDOC_KUBECONFIG: '/k' }, rke2, false],
  ['the variable on a host without etcd', {}, { ETCDOC_KUBECONFIG: '/k' }, notDiscovered, true],
])('whether the kubeconfig is the only source with %s', (_, flags, env, discovered, isOnlySource) => {
  expect(plan(flags, env, discovered)).toMatchObject({ files: ['/k'], isChosen: true, isOnlySource });
});

test('--no-kubeconfig overrides the variable', () => {
  expect(plan({ noKubeconfig: true }, { ETCDOC_KUBECONFIG: '/k' }, rke2)).toBeUndefined();
});

test('an empty --kubeconfig or --context does not fall back to another cluster', () => {
  expect(() => plan({ kubeconfig: '' })).toThrow('--kubeconfig: the value is empty');
  expect(() => plan({ context: '' })).toThrow('--context: the value is empty');
});

test('the kubectl plugin cannot run without a kubeconfig', () => {
  expect(() => plan({ noKubeconfig: true }, {}, undefined, true)).toThrow('--no-kubeconfig');
});
