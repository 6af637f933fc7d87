import { expect, test } from 'vitest';
import {
  encodeEncryptedObject,
  encodeJsonObject,
  encodeProtobufObject,
} from '../../../lab/clients/kubernetes-object.ts';
import { createAuthorFinder, findAuthor } from '../../../src/etcd/files/authorship.ts';
import { parseKeyScope } from '../../../src/etcd/files/keys.ts';

const buildObject = (kind: string) => ({ kind, name: 'a', managers: [{ name: 'helm', seconds: 1 }] });
const object = encodeProtobufObject(buildObject('Any'));
const put = (value: Uint8Array) => ({ kind: 'put', value, bytes: 1 }) as const;
const deletion = { kind: 'delete', bytes: 1 } as const;

test.each([
  ['an object of Kubernetes', '/registry/configmaps/a/b', put(object), 'helm'],
  ['a Secret, which is not verified', '/registry/secrets/a/b', put(object), undefined],
  ['a Secret below another prefix', '/tenant-7/registry/secrets/a/b', put(object), 'ann'],
  ['a Secret of another resource', '/x/y/a', put(encodeProtobufObject(buildObject('Secret'))), 'ann'],
  ['a Secret in JSON', '/x/y/a', put(Buffer.from(encodeJsonObject(buildObject('Secret')))), 'ann'],
  ['an encrypted object', '/registry/configmaps/a/b', put(encodeEncryptedObject(9)), undefined],
  ['a deletion through the API server', '/registry/pods/a/b', deletion, undefined],
  ['a key of another program', '/app/a', put(Buffer.from('x')), 'ann'],
  ['its deletion', '/app/a', deletion, 'ann'],
])('%s', (_, key, write, writer) =>
  expect(findAuthor({ ...write, key: Buffer.from(key) }, parseKeyScope(key), 'ann').writer).toBe(writer),
);

test('a write that left no time in managedFields is not credited to the previous writer', () => {
  const findAuthor = createAuthorFinder();
  const key = '/registry/deployments/a/b';
  const write = (name: string, seconds: number) => {
    const value = encodeProtobufObject({ kind: 'Deployment', name: 'b', managers: [{ name, seconds }] });
    return findAuthor({ ...put(value), key: Buffer.from(key) }, parseKeyScope(key), undefined).writer;
  };
  const inOneHour = Math.floor(Date.now() / 1000) + 3600;
  const writers = [write('helm', 1000), write('kubelet', 1060), write('helm', 1000), write('kubectl', 1058)];
  expect(writers).toEqual(['helm', 'kubelet', undefined, 'kubectl']);
  expect([write('wrong-clock', inOneHour), write('kubelet', 1061)]).toEqual(['wrong-clock', 'kubelet']);
});

test.each([
  [['kube-controller-manager', 'kubectl-create'], undefined],
  [['kubelet', 'kubelet'], 'kubelet'],
])('with managers %j in the same second, the writer is %s', (names, writer) => {
  const key = '/registry/deployments/a/b';
  const value = encodeProtobufObject({
    kind: 'Deployment',
    name: 'b',
    managers: names.map((name) => ({ name, seconds: 9 })),
  });
  expect(findAuthor({ ...put(value), key: Buffer.from(key) }, parseKeyScope(key), undefined).writer).toBe(writer);
});
