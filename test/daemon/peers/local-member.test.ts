import { describe, expect, test } from 'vitest';
import { findLocalMemberId, isLocalName } from '../../../src/daemon/peers/local-member.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { idOf, threeAt } from '../../model/samples.ts';

const here = new Set(['cp-1', '10.0.0.11', 'fd00::11']);
const given = ['https://127.0.0.1:2379'];

/** Three members that answered at these endpoints. */
function answering(...endpoints: string[]): ClusterSample {
  const sample = threeAt(0);
  return { ...sample, members: sample.members.map((one, index) => ({ ...one, endpoint: endpoints[index] ?? '' })) };
}

describe('the member on this host', () => {
  test('is the one that answered at a given endpoint', () =>
    expect(findLocalMemberId(answering('https://10.0.0.12:2379', 'https://127.0.0.1:2379'), given, here)).toBe(
      idOf('b'),
    ));

  test('may have answered at another address of this host', () =>
    expect(findLocalMemberId(answering('https://10.0.0.12:2379', 'https://10.0.0.11:2379'), given, here)).toBe(
      idOf('b'),
    ));

  test('is not known when another port or another host answered', () => {
    expect(findLocalMemberId(answering('https://10.0.0.11:2479'), given, here)).toBeUndefined();
    expect(findLocalMemberId(answering('https://10.0.0.12:2379'), given, here)).toBeUndefined();
    expect(findLocalMemberId(answering('https://10.0.0.12:2379'), ['https://10.0.0.12:2379'], here)).toBeUndefined();
  });

  test('is that of the first given endpoint of this host that answers', () => {
    const sample = answering('https://10.0.0.11:2379', 'https://10.0.0.12:2379', 'https://10.0.0.13:2379');
    const of = (...endpoints: string[]) => findLocalMemberId(sample, endpoints, here);
    expect(of('https://10.0.0.11:2379')).toBe(idOf('a'));
    expect(of('https://10.0.0.12:2379', 'https://10.0.0.11:2379')).toBe(idOf('a'));
    expect(of('https://10.0.0.12:2379')).toBeUndefined();
  });
});

test('this host has loopback addresses, those of its interfaces, and its name', () => {
  for (const host of ['127.0.0.1', '127.7.7.7', 'localhost', '[::1]', 'CP-1', '[fd00::11]'])
    expect(isLocalName(host, here)).toBe(true);
  for (const host of ['10.0.0.12', 'cp-10', '[::2]', '127.example.org']) expect(isLocalName(host, here)).toBe(false);
});
