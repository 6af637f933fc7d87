import { expect, test } from 'vitest';
import { parseKeyScope } from '../../../src/etcd/files/keys.ts';

test.each([
  ['/registry/pods/default/web-1', 'pods', 'default'],
  ['/registry/controllers/shop/web', 'replicationcontrollers', 'shop'],
  ['/registry/ingress/shop/web', 'ingresses', 'shop'],
  ['/registry/minions/w-01', 'nodes', undefined],
  ['/registry/services/specs/kube-system/kube-dns', 'services', 'kube-system'],
  ['/registry/services/endpoints/kube-system/kube-dns', 'endpoints', 'kube-system'],
  ['/registry/leases/kube-node-lease/w-01', 'leases', 'kube-node-lease'],
  ['/registry/clusterroles/system:node', 'clusterroles', undefined],
  ['/registry/cert-manager.io/certificates/web/tls', 'certificates.cert-manager.io', 'web'],
  ['/registry/apiregistration.k8s.io/apiservices/v1.apps', 'apiservices.apiregistration.k8s.io', undefined],
  ['/kubernetes.io/secrets/openshift/token', 'secrets', 'openshift'],
])('classifies %s as %s in %s', (key, resource, namespace) =>
  expect(parseKeyScope(key)).toEqual({ resource, namespace, kubernetes: true }),
);

test.each([
  ['/service/postgres/leader', '/service/postgres/'],
  ['/apisix/routes/17', '/apisix/routes/'],
  ['cilium/state/nodes/v1/default/w-01', 'cilium/state/'],
  ['config/a', 'config/'],
  ['compact_rev_key', 'compact_rev_key'],
  ['user:4711', 'user*'],
  ['key17', 'key*'],
  ['\u0000\u0001\u0002', '(binary keys)'],
  ['\u0001/\u0002', '(binary keys)'],
  ['/service/\ufffd', '/service/'],
  ['', ''],
])('groups the non-Kubernetes key %j under %j', (key, resource) =>
  expect(parseKeyScope(key)).toEqual({ resource, kubernetes: false }),
);
