import { describe, expect, test } from 'vitest';
import { startTimeMs } from '../../../../lab/samples/samples.ts';
import type { PeerCertificate } from '../../../../src/model/sample/peer-port-sample.ts';
import { listHeadlines, silent, simulateRestart } from '../cases/member-starting.ts';
import { makePeerPort, makeUnlistedSamples, makeWaitingPort, withPorts } from '../cases/peer-ports.ts';

describe('a peer certificate', () => {
  const beside = (changes: Partial<PeerCertificate>) => ({
    a: makePeerPort('a'),
    b: makePeerPort('b'),
    c: makeWaitingPort('c', changes),
  });

  test.each<[Partial<PeerCertificate>, string]>([
    [{ fitsHost: false }, 'lacks its address c'],
    [{ usages: ['serverAuth'] }, 'lacks clientAuth'],
    [{ usages: ['clientAuth'] }, 'lacks serverAuth'],
    [{ notAfter: startTimeMs - 1000 }, 'expired on 2026-11-21'],
    [{ notBefore: startTimeMs + 3_600_000 }, 'is not valid before 2026-11-21 15:00 UTC'],
    [{ issuer: 'CN=other' }, 'is signed by a different CA'],
    [{ isOfOurCa: false }, 'is signed by a different CA'],
  ])('with %o %s', (changes, what) => {
    expect(listHeadlines(withPorts(silent, beside(changes)))).toEqual([`The peer certificate of c ${what}.`]);
  });

  test('of the running members is reported if it locks out a valid member', () => {
    const expired = { notAfter: startTimeMs - 1000 };
    const ports = { a: makePeerPort('a', expired), b: makePeerPort('b', expired), c: makeWaitingPort('c') };
    expect(listHeadlines(withPorts(silent, ports))).toEqual(['The peer certificates of a and b have expired.']);
  });

  test.each<Partial<PeerCertificate>>([{ issuer: 'CN=new-ca' }, { usages: ['serverAuth'] }])(
    'with %o, which may be intentional, raises no alert during a normal start',
    (changes) => {
      expect(listHeadlines(simulateRestart(24, beside(changes)))).toEqual([]);
    },
  );

  test('that is self-signed by each member is not evaluated', () => {
    const own = { subject: 'O=etcd', issuer: 'O=etcd', isOfOurCa: false, fitsHost: false };
    expect(listHeadlines(withPorts(silent, { a: makePeerPort('a', own), c: makeWaitingPort('c', own) }))).toEqual([
      'c accepts connections, but does not serve clients yet.',
    ]);
  });

  test('is not validated against a guessed host', () => {
    expect(listHeadlines(makeUnlistedSamples({ a: makeWaitingPort('a', { fitsHost: false }) }))).toEqual([
      'a:2379 is waiting for its peers.',
    ]);
  });
});
