import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { makeHostSample, sampleCluster } from '../../../lab/samples/samples.ts';
import { createRetransmissionCounter, parseSocketStatistics } from '../../../src/etcd/host/retransmissions.ts';

type Counters = { sent: number; retransmitted: number; ackedBytes: number };

const formatSocket = (port: number, remote: string, { sent, retransmitted, ackedBytes }: Counters) =>
  `0      0      10.0.0.1:${port}   ${remote}:2380  \n\t cubic rto:204 bytes_retrans:77 bytes_acked:${ackedBytes} ` +
  `segs_out:9 data_segs_out:${sent} ${retransmitted ? `retrans:0/${retransmitted} ` : ''}rcv_space:14480\n`;

test('the counters and the address of each socket are read', async () => {
  const address = fc.oneof(
    fc.ipV4().chain((ip) => fc.constantFrom([ip, ip], [`[::ffff:${ip}]`, ip])),
    fc.constantFrom(['[2001:db8::2]', '2001:db8::2'], ['[fe80::2]%eth0', 'fe80::2']),
  );
  const counters = fc.record({ sent: fc.integer({ min: 1 }), retransmitted: fc.nat(), ackedBytes: fc.nat() });
  const property = fc.property(fc.array(fc.tuple(address, counters)), (sockets) => {
    const lines = sockets.map(([[printed], counts], index) => formatSocket(index, printed, counts));
    const parsed = parseSocketStatistics(`Recv-Q Send-Q Local Address:Port Peer Address:Port\n${lines.join('')}`);
    expect([...parsed.values()]).toEqual(sockets.map(([[, ip], counts]) => ({ remoteAddress: ip, ...counts })));
  });
  await fc.assert(property);
});

describe('the retransmissions to a member', () => {
  /** etcdoc runs on the host of a. Returns what each poll has measured for c, and the number of reads. */
  async function poll(count: number, isLate: (index: number) => boolean, getCounters: (index: number) => Counters) {
    let [index, reads] = [0, 0];
    const addRetransmissions = createRetransmissionCounter(async () => {
      reads += 1;
      return formatSocket(4000, '10.0.0.3', getCounters(index));
    });
    const measured = [];
    for (; index < count; index += 1) {
      const c = { status: { rttSeconds: isLate(index) ? 0.21 : 0.002 } };
      const sample = sampleCluster(2 * index, { a: { host: makeHostSample(2 * index) }, c });
      const members = sample.members.map((member, position) => ({
        ...member,
        peerUrls: [`https://10.0.0.${position + 1}:2380`],
        clientUrls: [],
      }));
      measured.push((await addRetransmissions({ ...sample, members })).members[2]?.tcp?.retransmitted);
    }
    return { measured, reads };
  }
  const healthy = (index: number) => ({ sent: 1 + 20 * index, retransmitted: 0, ackedBytes: 900 * index });
  const lossy = (index: number) => ({ ...healthy(index), retransmitted: 5 * Math.min(index, 6) });

  test('are read only at the start while every response is on time', async () => {
    expect((await poll(50, () => false, healthy)).reads).toBe(3);
  });

  test('are measured from the second sample on if the loss is steady', async () => {
    expect((await poll(5, () => false, lossy)).measured).toEqual([undefined, 5, 5, 5, 5]);
  });

  test('are measured from a late response until the loss is over', async () => {
    const later = (index: number) => ({
      ...healthy(index),
      retransmitted: lossy(Math.max(0, index - 5)).retransmitted,
    });
    const { measured } = await poll(16, (index) => index === 6, later);
    expect(measured.slice(5)).toEqual([undefined, undefined, 5, 5, 5, 5, 5, 0, 0, 0, undefined]);
  });

  test('are measured every time that the loss returns', async () => {
    const recurring = (index: number) => ({ ...healthy(index), retransmitted: 5 * Math.floor((index + 9) / 10) });
    const { measured } = await poll(100, (index) => index % 10 === 0, recurring);
    expect(measured.filter(Boolean)).toHaveLength(10);
  });

  test('leave out a blocked connection, also when it recovers', async () => {
    const blocked = (index: number) => ({ ...lossy(index), ackedBytes: index < 3 ? 0 : index });
    expect((await poll(4, () => true, blocked)).measured).toEqual(Array(4).fill(undefined));
  });

  test('are read rarely if the member is always late', async () => {
    const { reads } = await poll(300, () => true, healthy);
    expect(reads).toBeGreaterThan(12);
    expect(reads).toBeLessThan(45);
  });
});
