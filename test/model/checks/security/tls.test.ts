import { describe, expect, test } from 'vitest';
import { sampleCluster, startTimeMs } from '../../../../lab/samples/samples.ts';
import { listFindingsFor, listUnmeasuredFor } from '../check-findings.ts';

describe('certificates', () => {
  const day = 86_400_000;
  const sampleCertExpiry = (days: number) => [
    sampleCluster(0, { c: { servingCertNotAfter: startTimeMs + days * day } }),
  ];
  test('thirty days, seven days, expired', () => {
    expect(listFindingsFor('cert-expiry', sampleCertExpiry(31))).toEqual([]);
    expect(listFindingsFor('cert-expiry', sampleCertExpiry(20))).toMatchObject([
      { severity: 'warning', subjectName: 'c', text: 'serving certificate expires in 20d00h (2026-12-11)' },
    ]);
    expect(listFindingsFor('cert-expiry', sampleCertExpiry(3))).toMatchObject([{ severity: 'critical' }]);
    expect(listFindingsFor('cert-expiry', sampleCertExpiry(-2))).toMatchObject([
      { severity: 'critical', text: 'serving certificate expired 2d00h ago (2026-11-19)' },
    ]);
  });
  test('checks the client key pair and discovered files', () =>
    expect(
      listFindingsFor('cert-expiry', [
        sampleCluster(
          0,
          {},
          { certificates: [{ what: 'client certificate /pki/c.crt', notAfter: startTimeMs + 5 * day }] },
        ),
      ]),
    ).toMatchObject([{ severity: 'critical', subject: 'client certificate /pki/c.crt' }]));
  test('an unseen certificate does not pass', () =>
    expect(listUnmeasuredFor('cert-expiry', [sampleCluster(0)])).toHaveLength(3));
});

describe('client URLs without TLS', () => {
  const [tls, plain, loopback] = ['https://10.0.0.1:2379', 'http://10.0.0.2:2379', 'http://127.0.0.1:2379'] as const;
  /** The findings for three members that advertise these client URLs. Each is polled at its first URL. */
  const checkClientUrls = (a: readonly string[], b: readonly string[], c: readonly string[]) => {
    const sample = sampleCluster(0, { a: { clientUrls: a }, b: { clientUrls: b }, c: { clientUrls: c } });
    const members = sample.members.map((member) => ({ ...member, endpoint: member.clientUrls[0] ?? '' }));
    return listFindingsFor('client-url-without-tls', [{ ...sample, members }]);
  };
  test('are a finding if other members use TLS', () => {
    expect(checkClientUrls([tls], [plain], [tls])).toMatchObject([
      { severity: 'warning', subjectName: 'b', text: expect.stringContaining(`advertises ${plain} although the`) },
    ]);
    expect(checkClientUrls([tls], [tls, plain], [loopback])).toMatchObject([
      { subjectName: 'b' },
      { subjectName: 'c' },
    ]);
  });
  test('are not a finding if no member uses TLS, or on an additional loopback URL', () => {
    expect(checkClientUrls([plain], [plain], [loopback])).toEqual([]);
    expect(checkClientUrls([tls, loopback], [tls], [tls])).toEqual([]);
  });
});
