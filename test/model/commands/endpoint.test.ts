import { expect, test } from 'vitest';
import { sampleCluster } from '../../../lab/samples/samples.ts';
import { getPeerHost } from '../../../src/model/commands/endpoint.ts';
import { parseUrlPort } from '../../../src/util/address.ts';
import { evaluateSamples } from '../checks/check-findings.ts';

test.each([
  ['https://10.0.0.11:12379', '12379'],
  ['http://[fd00::2]:2381/metrics', '2381'],
  ['http://[fd00::2]', '2379'],
  ['https://cp-1', '2379'],
  [undefined, '2379'],
])('a command uses the port of %s', (url, port) => {
  expect(parseUrlPort(url, 2379)).toBe(port);
});

test.each([
  ['https://10.0.0.11:2380', '10.0.0.11'],
  ['https://[fd00::2]:2380', 'fd00::2'],
  ['https://cp-1', 'cp-1'],
])('a command formats the host of %s for ping', (url, host) => {
  const [member] = evaluateSamples([sampleCluster(0)]).members.filter(({ label }) => label === 'c');
  if (!member) throw new Error('no member c');
  expect(getPeerHost({ ...member, sample: { ...member.sample, peerUrls: [url] } })).toBe(host);
});

test.each([
  ['http://10.0.0.13:2381/metrics', '10.0.0.13'],
  ['', 'HOST'],
])('without a peer URL, takes the host from %j, never from the member name or id', (endpoint, host) => {
  const [member = expect.fail()] = evaluateSamples([sampleCluster(0)]).members;
  const sample = { ...member.sample, endpoint, peerUrls: [], clientUrls: [] };
  expect(getPeerHost({ ...member, label: '333cde09', sample })).toBe(host);
});
