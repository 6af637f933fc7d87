import type { NodeSelectorRequirement, NodeSelectorTerm } from 'kubernetes-types/core/v1.d.ts';
import { expect, test } from 'vitest';
import { parseObjects, readText } from './objects.ts';
import { getDaemonSetPod } from './pods.ts';

const { pod } = getDaemonSetPod(parseObjects(readText('manifests/etcdoc.yaml')));
const terms =
  pod.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ??
  ([] as NodeSelectorTerm[]);

const toRoleLabel = (name: string) => `node-role.kubernetes.io/${name}`;
const type = 'node.kubernetes.io/instance-type';
const linux = { 'kubernetes.io/os': 'linux', 'kubernetes.io/hostname': 'n1' };

// The labels that each distribution gives its nodes.
test.each([
  ['kubeadm, control plane', { [toRoleLabel('control-plane')]: '' }, true],
  ['kubeadm before 1.24', { [toRoleLabel('control-plane')]: '', [toRoleLabel('master')]: '' }, true],
  ['kubeadm in a cloud', { [toRoleLabel('control-plane')]: '', [type]: 'm5.large' }, true],
  ['kubeadm, worker', {}, false],
  [
    'RKE2 server',
    {
      [toRoleLabel('control-plane')]: 'true',
      [toRoleLabel('etcd')]: 'true',
      [toRoleLabel('master')]: 'true',
      [type]: 'rke2',
    },
    true,
  ],
  ['RKE2 server that is etcd alone', { [toRoleLabel('etcd')]: 'true', [type]: 'rke2' }, true],
  [
    'RKE2 server without etcd',
    { [toRoleLabel('control-plane')]: 'true', [toRoleLabel('master')]: 'true', [type]: 'rke2' },
    false,
  ],
  ['RKE2 agent', { [type]: 'rke2' }, false],
  [
    'K3s server',
    {
      [toRoleLabel('control-plane')]: 'true',
      [toRoleLabel('etcd')]: 'true',
      [toRoleLabel('master')]: 'true',
      [type]: 'k3s',
    },
    true,
  ],
  [
    'K3s server without the old label',
    { [toRoleLabel('control-plane')]: 'true', [toRoleLabel('etcd')]: 'true', [type]: 'k3s' },
    true,
  ],
  [
    'K3s server on SQLite',
    { [toRoleLabel('control-plane')]: 'true', [toRoleLabel('master')]: 'true', [type]: 'k3s' },
    false,
  ],
  ['K3s agent', { [type]: 'k3s' }, false],
  [
    'k0s controller with a worker',
    { [toRoleLabel('control-plane')]: 'true', 'node.k0sproject.io/role': 'control-plane' },
    true,
  ],
  ['k0s worker', {}, false],
] as const)('%s: %o, schedulable: %s', (_, labels, lands) => {
  const all: Record<string, string> = { ...linux, ...labels };
  expect(terms.some(({ matchExpressions = [] }) => matchExpressions.every((one) => matchesRequirement(one, all)))).toBe(
    lands,
  );
});

test('the pod tolerates every taint', () => {
  expect(pod.tolerations).toEqual([{ operator: 'Exists' }]);
});

/** Evaluates a requirement as the scheduler does. A missing label matches no value. */
function matchesRequirement(
  { key, operator, values = [] }: NodeSelectorRequirement,
  labels: Record<string, string>,
): boolean {
  const value = labels[key];
  switch (operator) {
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    default:
      throw new Error(`unknown operator ${operator}`);
  }
}
