import { describe, expect, test } from 'vitest';
import { makeHostSample, startTimeMs, toMemberId } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { CertificateSample, ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { getStaleRenewalTime, makeIdleMember, minute, withLeases } from '../cases/stale-leases.ts';
import { listSeriousCauses, type MemberPlans, makeView, planAll, simulateSamples } from '../views.ts';

const day = 1440 * minute;

describe("the API server's client certificate", () => {
  const file = (notAfter: number): CertificateSample => ({ what: 'client.crt', notAfter, isOfApiServer: true });
  const local: MemberPlans = (at) => ({
    ...planAll(makeIdleMember)(at),
    a: { ...makeIdleMember(at), host: makeHostSample(at) },
  });
  const build = (certificates: readonly CertificateSample[], plans = local) =>
    simulateSamples(20, plans, () => ({ certificates }));
  const diagnose = (samples: readonly ClusterSample[]) => getDiagnosis(makeView(samples, { distribution: 'kubeadm' }));
  const rejected = "The API server's client certificate has expired: etcd rejects it.";

  test('is reported before it expires', () => {
    const { headline, do: steps } = diagnose(build([file(startTimeMs + 20 * day)]));
    expect(headline).toMatch(/^The API server's client certificate expires in 19d/);
    expect(steps.map(formatStep)).toEqual(['on every control-plane node: kubeadm certs renew apiserver-etcd-client']);
    expect(diagnose(build([file(startTimeMs + 40 * day)])).badge.label).toBe('HEALTHY');
  });

  test('is not called rejected while a connection can be older than the expiry', () => {
    const { headline, effect } = diagnose(build([file(startTimeMs - minute)]));
    expect(headline).toBe("The API server's client certificate has expired.");
    expect(effect).not.toContain('work');
  });

  test('is rejected if the local etcd started after the expiry', () => {
    expect(diagnose(build([file(startTimeMs - day)])).headline).toBe(rejected);
  });

  test('explains stale leases', () => {
    const view = makeView(withLeases(build([file(startTimeMs - 20 * minute)]), getStaleRenewalTime));
    expect(listSeriousCauses(view).map(({ headline }) => headline)).toEqual([rejected]);
  });

  test('is renewed with all others if they expire together', () => {
    const files = [file(startTimeMs + 20 * day), { what: 'server.crt', notAfter: startTimeMs + 20 * day }];
    expect(diagnose(build(files)).do.map(formatStep).join()).toContain('kubeadm certs renew all');
  });

  test('does not take the headline from a missing member', () => {
    const samples = build([file(startTimeMs + 20 * day)], (at) => ({ ...local(at), c: 'down' }));
    expect(diagnose(samples).subject).toBe(toMemberId('c'));
  });

  test('is named if etcd rejects etcdoc for the same file', () => {
    const plans = planAll(() => ({ status: false, page: false, error: 'tls', errorCode: 'client-cert-expired' }));
    const { headline, do: steps } = getDiagnosis(
      makeView(build([file(startTimeMs - day)], plans), { distribution: 'k3s' }),
    );
    expect([headline, steps.map(formatStep)[0]]).toEqual([rejected, expect.stringContaining('k3s certificate rotate')]);
  });
});

describe('with a client that etcd keeps rejecting', () => {
  const withRejections = (
    samples: readonly ClusterSample[],
    kind: string,
    certificates?: CertificateSample[],
    severity: 'critical' | 'warning' = 'critical',
  ) =>
    samples.map((sample): ClusterSample => {
      const times = { firstAt: sample.at - minute, lastAt: sample.at, periods: 12 };
      const finding = { kind, severity, summary: 'rejected', client: '127.0.0.1', ...times } as const;
      const warnings = [{ memberId: toMemberId('a'), count: 300, text: 'rejected connection', finding }];
      return { ...sample, certificates, diagnostics: { warnings } };
    });

  test('the log proves that the expired certificate is rejected', () => {
    const expired = { what: 'API server client /a.crt', notAfter: startTimeMs - minute, isOfApiServer: true };
    const view = makeView(
      withRejections(simulateSamples(4, planAll(makeIdleMember)), 'certificate-expired', [expired]),
    );
    const { headline, why, others } = getDiagnosis(view);
    expect(headline).toBe("The API server's client certificate has expired: etcd rejects it.");
    expect([why[0], others]).toEqual(['etcd logged at least 300 times in 1m00s: rejected connection', []]);
  });

  test('a rejection now precedes an expiry next month', () => {
    const expiring = { what: 'API server client /a.crt', notAfter: startTimeMs + 20 * day, isOfApiServer: true };
    const samples = withRejections(simulateSamples(4, planAll(makeIdleMember)), 'tls-refused', [expiring], 'warning');
    expect(getDiagnosis(makeView(samples)).headline).toBe('a: rejected (repeated in its log).');
    // Without writes, a rejected client on a Kubernetes node is an outage.
    expect(getDiagnosis(makeView(withLeases(samples, (at) => at - minute))).badge.label).toBe('UNHEALTHY');
  });

  test('the log explains the stale leases', () => {
    const view = makeView(
      withRejections(withLeases(simulateSamples(4, planAll(makeIdleMember)), getStaleRenewalTime), 'tls-refused'),
    );
    expect(getDiagnosis(view)).toMatchObject({
      headline: expect.stringContaining('etcd rejects a TLS client'),
      others: [],
    });
  });
});
