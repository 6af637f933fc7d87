import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeNode, encodeNodeLease, encodePod } from '../../../lab/clients/kubernetes-nodes.ts';
import { encodeEncryptedObject, encodeProtobufObject } from '../../../lab/clients/kubernetes-object.ts';
import {
  parseLeaseRenewal,
  parseNodeAddresses,
  parseNodeState,
  parsePodState,
} from '../../../src/etcd/files/kubernetes-objects.ts';

const readFixture = (name: string) =>
  readFileSync(new URL(`../../fixtures/kubernetes/objects/${name}.pb`, import.meta.url));
const encodeJson = (object: unknown) => Buffer.from(JSON.stringify(object));
const runs = { numRuns: 50 };

test.each([
  ['cp-1-ready', false, true],
  ['cp-1-cordoned', true, true],
  ['cp-3-lost', false, false],
  ['cp-3-cordoned-lost', true, false],
])("the node %s; a taint's time is not used as the cordon time", (name, cordoned, ready) =>
  expect(parseNodeState(readFixture(`node-${name}`))).toEqual({
    cordoned,
    ready,
    addresses: [expect.stringMatching(/^\d+\.\d+\.\d+\.\d+$/)],
    kubeletVersion: cordoned ? expect.stringMatching(/^v1\./) : undefined,
  }),
);

test('a taint overrides the condition, and readiness is unknown without either', () => {
  const spec = { taints: [{ key: 'node.kubernetes.io/not-ready' }] };
  expect(
    parseNodeState(encodeJson({ kind: 'Node', spec, status: { conditions: [{ type: 'Ready', status: 'True' }] } }))
      ?.ready,
  ).toBe(false);
  expect(parseNodeState(encodeProtobufObject({ kind: 'Node', name: 'w-01' }))).toEqual({ cordoned: false });
});

test('encrypted values and other kinds are not parsed as nodes', () => {
  for (const value of [encodeEncryptedObject(300), readFixture('lease-cp-1'), encodeJson({ kind: 'Secret' })])
    expect(parseNodeState(value)).toBeUndefined();
});

test('nodes and leases are read alike from protobuf and from JSON', async () => {
  const times = fc.integer({ min: 1, max: 4e9 }).map((seconds) => seconds * 1000);
  const alike = fc.property(fc.boolean(), times, fc.ipV4(), (ready, cordonedAt, address) => {
    const time = new Date(cordonedAt).toISOString();
    const managedFields = [
      { time, fieldsV1: { 'f:spec': { 'f:unschedulable': {} } } },
      { time: '2026-01-01T00:00:00Z' },
    ];
    const status = { conditions: [{ type: 'Ready', status: ready ? 'True' : 'Unknown' }], addresses: [{ address }] };
    const asJson = encodeJson({ kind: 'Node', metadata: { managedFields }, spec: { unschedulable: true }, status });
    for (const value of [asJson, encodeNode('a', ready ? 'cordoned' : 'cordoned-lost', { cordonedAt, address })]) {
      expect(parseNodeState(value)).toMatchObject({ cordoned: true, cordonedAt, ready });
      expect(parseNodeAddresses(value)).toContain(address);
    }
    const lease = encodeJson({ kind: 'Lease', spec: { renewTime: time.replace('000Z', '123456Z') } });
    for (const value of [lease, encodeNodeLease('a', cordonedAt + 123)])
      expect(parseLeaseRenewal(value)).toBe(cordonedAt + 123);
  });
  await fc.assert(alike, runs);
});

test('counts a pod if draining its node would evict it', () => {
  expect(parsePodState(readFixture('api-6b4b594df5-2tfzc-on-cp-1'), new Set(['cp-1']))).toMatchObject({
    node: 'cp-1',
    isTerminating: false,
  });
  expect(parsePodState(readFixture('api-6b4b594df5-5xx6l-on-cp-2'), new Set(['cp-1']))).toBe('other');
  for (const owner of ['DaemonSet', 'Node'] as const)
    expect(parsePodState(encodePod('a', 'cp-1', { owner }), new Set(['cp-1']))).toBe('other');
  const asJson = encodeJson({
    kind: 'Pod',
    metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' },
    spec: { nodeName: 'cp-1' },
  });
  expect(parsePodState(asJson, new Set(['cp-1']))).toMatchObject({ isTerminating: true });
});

test('corrupt input never throws or yields a time that cannot be recorded', async () => {
  const whole = fc.constantFrom(
    encodeNode('a', 'cordoned', { cordonedAt: 1e12 }),
    encodeNodeLease('a', 1e12),
    encodePod('a', 'cp-1'),
  );
  const damaged = fc
    .tuple(whole, fc.array(fc.tuple(fc.nat(), fc.nat(255))), fc.nat(8000))
    .map(([value, changes, length]) => {
      const copy = Uint8Array.from(value);
      for (const [at, byte] of changes) copy[at % copy.length] = byte;
      return copy.subarray(0, length);
    });
  const part = fc.dictionary(
    fc.constantFrom('managedFields', 'taints', 'conditions', 'addresses', 'renewTime', 'nodeName'),
    fc.jsonValue(),
  );
  const misshapen = fc
    .record({ kind: fc.constantFrom('Node', 'Lease', 'Pod'), metadata: part, spec: part, status: part })
    .map(encodeJson);
  const holds = fc.property(fc.oneof(damaged, misshapen, fc.constant(encodeNodeLease('a', 9e15))), (value) => {
    parsePodState(value, new Set(['cp-1']));
    parseNodeAddresses(value);
    for (const at of [parseNodeState(value)?.cordonedAt, parseLeaseRenewal(value)])
      expect(new Date(at ?? 0).getTime()).not.toBeNaN();
  });
  await fc.assert(holds, { ...runs, numRuns: 400 });
});
