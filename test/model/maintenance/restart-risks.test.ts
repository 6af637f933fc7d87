import { expect, test } from 'vitest';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import type { MonitorOptions } from '../../../src/model/monitor.ts';
import type { CaFile, StartFiles, VolatileData } from '../../../src/model/sample/host-sample.ts';
import type { PeerCertificate, PeerTlsSample } from '../../../src/model/sample/peer-port-sample.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { makeView } from '../causes/views.ts';
import { startTimeMs } from '../samples.ts';
import { buildSamples, type Cluster } from './member-states.ts';

type Changes = Readonly<Record<string, Partial<MemberSample>>>;

const inDays = (days: number) => startTimeMs + days * 86_400_000;
const valid: PeerCertificate = {
  subject: 'CN=peer',
  issuer: 'CN=ca',
  names: ['a', 'b', 'c'],
  fitsHost: true,
  usages: ['serverAuth', 'clientAuth'],
  notBefore: inDays(-365),
  notAfter: inDays(365),
};
const cert = (changes: Partial<PeerCertificate>, more: Partial<PeerTlsSample> = {}): Partial<MemberSample> => ({
  peerTls: {
    at: startTimeMs,
    state: 'read',
    certificate: { ...valid, ...changes },
    chainNames: ['ca'],
    trustedNames: ['ca'],
    ...more,
  },
});
const probe = (state: PeerTlsSample['state']) => ({ peerTls: { at: startTimeMs, state } });
const files = (startFiles: StartFiles) => ({ host: { upSeconds: 1, startFiles } });
const data = (storage: VolatileData['storage']) => files({ volatileData: { storage, path: '/data' } });
const ca = (file: Partial<CaFile>) =>
  files({ caFiles: [{ flag: 'peer-trusted-ca-file', path: '/ca.crt', notAfter: inDays(999), ...file }] });
const all = (change: Partial<MemberSample>) => ({ a: change, b: change, c: change });
const expired = { notAfter: inDays(-1) };
const ofNewCa = cert({ issuer: 'CN=new' }, { chainNames: ['new'] });

function judge(changes: Changes, cluster: Cluster = {}, options?: Partial<MonitorOptions>) {
  const samples = buildSamples(cluster).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => ({ ...member, ...cert({}), ...changes[member.name] })),
  }));
  const view = makeView(samples, options);
  return { view, drain: assessDrains(view).find(({ label }) => label === 'b') };
}

test.each<[string, string, string | undefined, Changes]>([
  ['valid certificates', 'yes', undefined, {}],
  ['expiry in 3 days', 'yes', 'cert-expiry', all(cert({ notAfter: inDays(3) }))],
  ['expiry during the drain', 'no', 'cert-expiry', { b: cert({ notAfter: inDays(0.005) }) }],
  ['own certificate expired', 'no', 'peer-certificate', { b: cert(expired) }],
  ["the leader's certificate expired", 'no', 'peer-certificate', { a: cert(expired) }],
  ['K3s renews at startup', 'yes', 'peer-certificate', { b: cert({ ...expired, issuer: 'CN=etcd-peer-ca@17' }) }],
  ['--peer-auto-tls', 'yes', undefined, all(cert({ ...expired, issuer: 'CN=peer' }))],
  ['one lacks its address', 'no', 'peer-certificate', { b: cert({ fitsHost: false }) }],
  ['separate peer client certificates', 'yes', undefined, all(cert({ usages: ['serverAuth'] }))],
  ['peers do not trust it', 'no', 'peer-certificate', { b: ofNewCa }],
  ['it does not trust a peer', 'unknown', 'peer-certificate', { c: ofNewCa }],
  ['key does not load', 'no', 'peer-certificate', { b: probe('internal-error') }],
  ['probe pending', 'unknown', undefined, { c: probe('pending') }],
  ['peer ports firewalled', 'yes', undefined, all(probe('unreachable'))],
  ['client CA replaced', 'yes', 'restart-risk', all(ca({ flag: 'trusted-ca-file', change: 'replaced' }))],
  ['peer CA added', 'yes', 'restart-risk', all(ca({ change: 'extended' }))],
  ['peer CA replaced', 'unknown', 'restart-risk', all(ca({ change: 'replaced' }))],
  ['peer CA expired', 'no', 'restart-risk', all(ca(expired))],
  ['overlay', 'no', 'restart-risk', { b: data('overlay') }],
  ['overlay of another member', 'yes', 'restart-risk', { c: data('overlay') }],
  ['deleted files', 'no', 'restart-risk', { b: data('deleted') }],
  ['tmpfs', 'yes', undefined, all(data('memory'))],
  ["etcdoc's own overlay", 'yes', undefined, all(data('root-overlay'))],
  ['--force-new-cluster', 'unknown', 'force-new-cluster', { b: { flags: { forcesNewCluster: true } } }],
])('%s: the gate returns %s, and the warning is %s', (_, answer, check, changes) => {
  const { view, drain } = judge(changes);
  const alarming = view.findings.flatMap((one) => (one.severity === 'info' ? [] : `${one.severity} ${one.check}`));
  expect(drain?.answer).toBe(answer);
  expect([...new Set(alarming)]).toEqual(check ? [`warning ${check}`] : []);
});

test('disabling the check does not open the gate', () => {
  expect(judge(all(cert(expired)), {}, { thresholds: { checks: { 'peer-certificate': false } } }).drain?.answer).toBe(
    'no',
  );
});

test('allows a restart that may fix the problem', () => {
  expect(judge({ b: ca({ change: 'extended' }), c: ofNewCa }).drain?.answer).toBe('yes');
  expect(judge({ b: ca({ change: 'replaced' }) }, { b: 'leaderless' }).drain?.answer).toBe('yes');
});

test('an approval lists what was not verified', () => {
  expect(judge(all(probe('unreachable'))).drain?.reasons.join()).toContain('not verified');
});
