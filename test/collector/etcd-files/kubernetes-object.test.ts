import { describe, expect, test } from 'vitest';
import { authorshipOf } from '../../../src/collector/etcd-files/kubernetes-object.ts';
import { storedAsJson, storedAsProtobuf, storedEncrypted } from '../../lab/kubernetes-object.ts';

const pod = {
  kind: 'Pod',
  name: 'web-1',
  namespace: 'default',
  managers: [
    { name: 'kube-controller-manager', seconds: 1_766_000_000 },
    { name: 'kubelet', seconds: 1_766_000_050 },
    { name: 'kubectl-label', seconds: 1_766_000_020 },
  ],
  owner: { kind: 'ReplicaSet', name: 'web-5d9c7' },
};

describe.each([
  ['protobuf', storedAsProtobuf],
  ['JSON', (object: typeof pod) => Buffer.from(storedAsJson(object))],
])('an object stored as %s', (_, stored) => {
  test('was changed last by the manager with the newest time, and belongs to its controller', () =>
    expect(authorshipOf(stored(pod))).toEqual({
      manager: 'kubelet',
      owner: 'ReplicaSet web-5d9c7',
      changedAt: 1_766_000_050,
    }));

  test('may have neither', () =>
    expect(authorshipOf(stored({ ...pod, managers: [], owner: undefined as never }))).toEqual({}));
});

test.each([
  ['an encrypted one', storedEncrypted(200)],
  ['text', Buffer.from('some value')],
  ['half an object', storedAsProtobuf(pod).subarray(0, 60)],
  ['JSON that ends', Buffer.from('{"metadata":{')],
  ['JSON of another shape', Buffer.from('{"metadata":[1,2]}')],
  ['nothing', new Uint8Array()],
])('%s has no author', (_, value) => expect(authorshipOf(value)).toEqual({}));
