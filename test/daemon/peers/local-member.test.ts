import { describe, expect, test } from 'vitest';
import { sampleCluster, toMemberId } from '../../../lab/samples/samples.ts';
import { findLocalMemberId, isLocalName } from '../../../src/daemon/peers/local-member.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

const localNames = new Set(['cp-1', '10.0.0.11', 'fd00::11']);
const configuredEndpoints = ['https://127.0.0.1:2379'];

/** Builds a sample of three members that responded at these endpoints. */
function buildSample(...endpoints: string[]): ClusterSample {
  const sample = sampleCluster(0);
  return { ...sample, members: sample.members.map((one, index) => ({ ...one, endpoint: endpoints[index] ?? '' })) };
}

describe('the local member', () => {
  test('is the one that responded at a configured endpoint', () =>
    expect(
      findLocalMemberId(
        buildSample('https://10.0.0.12:2379', 'https://127.0.0.1:2379'),
        configuredEndpoints,
        localNames,
      ),
    ).toBe(toMemberId('b')));

  test('may have responded at another local address', () =>
    expect(
      findLocalMemberId(
        buildSample('https://10.0.0.12:2379', 'https://10.0.0.11:2379'),
        configuredEndpoints,
        localNames,
      ),
    ).toBe(toMemberId('b')));

  test('is unknown if the response came from another port or host', () => {
    expect(findLocalMemberId(buildSample('https://10.0.0.11:2479'), configuredEndpoints, localNames)).toBeUndefined();
    expect(findLocalMemberId(buildSample('https://10.0.0.12:2379'), configuredEndpoints, localNames)).toBeUndefined();
    expect(
      findLocalMemberId(buildSample('https://10.0.0.12:2379'), ['https://10.0.0.12:2379'], localNames),
    ).toBeUndefined();
  });

  test('is taken from the first configured local endpoint that responds', () => {
    const sample = buildSample('https://10.0.0.11:2379', 'https://10.0.0.12:2379', 'https://10.0.0.13:2379');
    const findId = (...endpoints: string[]) => findLocalMemberId(sample, endpoints, localNames);
    expect(findId('https://10.0.0.11:2379')).toBe(toMemberId('a'));
    expect(findId('https://10.0.0.12:2379', 'https://10.0.0.11:2379')).toBe(toMemberId('a'));
    expect(findId('https://10.0.0.12:2379')).toBeUndefined();
  });
});

test('local addresses include loopback, interface addresses and the hostname', () => {
  for (const host of ['127.0.0.1', '127.7.7.7', 'localhost', '[::1]', 'CP-1', '[fd00::11]'])
    expect(isLocalName(host, localNames)).toBe(true);
  for (const host of ['10.0.0.12', 'cp-10', '[::2]', '127.example.org'])
    expect(isLocalName(host, localNames)).toBe(false);
});
