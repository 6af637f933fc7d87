import { describe, expect, test } from 'vitest';
import {
  encodeEncryptedObject,
  encodeJsonObject,
  encodeProtobufObject,
} from '../../../lab/clients/kubernetes-object.ts';
import { readAuthorship } from '../../../src/etcd/files/authorship.ts';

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
  ['protobuf', encodeProtobufObject],
  ['JSON', (object: typeof pod) => Buffer.from(encodeJsonObject(object))],
])('an object stored as %s', (_, stored) => {
  test('yields its most recent manager and its controller', () =>
    expect(readAuthorship(stored(pod))).toEqual({
      manager: 'kubelet',
      owner: 'ReplicaSet web-5d9c7',
      changedAt: 1_766_000_050,
    }));

  test('may have no manager or controller', () =>
    expect(readAuthorship(stored({ ...pod, managers: [], owner: undefined as never }))).toEqual({}));
});

test.each([
  ['an encrypted one', encodeEncryptedObject(200)],
  ['text', Buffer.from('some value')],
  ['half an object', encodeProtobufObject(pod).subarray(0, 60)],
  ['JSON that ends', Buffer.from('{"metadata":{')],
  ['JSON of another shape', Buffer.from('{"metadata":[1,2]}')],
  ['nothing', new Uint8Array()],
])('%s has no author', (_, value) => expect(readAuthorship(value)).toEqual({}));
