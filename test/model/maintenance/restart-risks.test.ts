import { expect, test } from 'vitest';
import { startTimeMs } from '../../../lab/samples/samples.ts';
import { assessDrains, summarizeSafeToStop } from '../../../src/model/maintenance/can-drain.ts';
import type { MonitorOptions } from '../../../src/model/monitor.ts';
import type { CaFile, HostSample, StartFiles, VolatileData } from '../../../src/model/sample/host-sample.ts';
import type { PeerCertificate, PeerTlsSample } from '../../../src/model/sample/peer-port-sample.ts';
import type { MemberSample } from '../../../src/model/sample/sample.ts';
import { makeView } from '../causes/views.ts';
import { buildSamples, type Cluster } from './member-states.ts';

const toFact = (text: string, remedy: string) => ({ kind: 'worded', text, brief: text, remedy }) as const;

type Changes = Readonly<Record<string, Partial<MemberSample>>>;

const getTimeInDays = (days: number) => startTimeMs + days * 86_400_000;
const valid: PeerCertificate = {
  subject: 'CN=peer',
  issuer: 'CN=ca',
  names: ['a', 'b', 'c'],
  fitsHost: true,
  usages: ['serverAuth', 'clientAuth'],
  notBefore: getTimeInDays(-365),
  notAfter: getTimeInDays(365),
};
const makeCertSample = (
  changes: Partial<PeerCertificate>,
  more: Partial<PeerTlsSample> = {},
): Partial<MemberSample> => ({
  peerTls: {
    at: startTimeMs,
    state: 'read',
    certificate: { ...valid, ...changes },
    chainNames: ['ca'],
    trustedNames: ['ca'],
    ...more,
  },
});
const makeProbeSample = (state: PeerTlsSample['state']) => ({ peerTls: { at: startTimeMs, state } });
const makeFilesSample = (startFiles: StartFiles) => ({ host: { upSeconds: 1, startFiles } });
const makeStorageSample = (storage: VolatileData['storage']) =>
  makeFilesSample({ volatileFiles: [{ storage, path: '/data' }] });
const makeCaSample = (file: Partial<CaFile>) =>
  makeFilesSample({
    caFiles: [{ flag: 'peer-trusted-ca-file', path: '/ca.crt', notAfter: getTimeInDays(999), ...file }],
  });
const applyToAll = (change: Partial<MemberSample>) => ({ a: change, b: change, c: change });
const closedData = { file: '/data/member/snap/db', user: 'etcd', dataDir: '/data' };
const expired = { notAfter: getTimeInDays(-1) };
const signedByNewCa = makeCertSample({ issuer: 'CN=new' }, { chainNames: ['new'] });

function assessRestart(changes: Changes, cluster: Cluster = {}, options?: Partial<MonitorOptions>) {
  const samples = buildSamples(cluster).map((sample) => ({
    ...sample,
    members: sample.members.map((member) => ({ ...member, ...makeCertSample({}), ...changes[member.name] })),
  }));
  const view = makeView(samples, options);
  return { view, drain: assessDrains(view).find(({ label }) => label === 'b') };
}

test.each<[string, string, string | undefined, Changes]>([
  ['valid certificates', 'yes', undefined, {}],
  ['expiry in 3 days', 'yes', 'cert-expiry', applyToAll(makeCertSample({ notAfter: getTimeInDays(3) }))],
  ['expiry during the drain', 'no', 'cert-expiry', { b: makeCertSample({ notAfter: getTimeInDays(0.005) }) }],
  ['own certificate expired', 'no', 'peer-certificate', { b: makeCertSample(expired) }],
  ["the leader's certificate expired", 'no', 'peer-certificate', { a: makeCertSample(expired) }],
  [
    'K3s renews at startup',
    'yes',
    'peer-certificate',
    { b: makeCertSample({ ...expired, issuer: 'CN=etcd-peer-ca@17' }) },
  ],
  ['--peer-auto-tls', 'yes', undefined, applyToAll(makeCertSample({ ...expired, issuer: 'CN=peer' }))],
  ['one lacks its address', 'no', 'peer-certificate', { b: makeCertSample({ fitsHost: false }) }],
  ['separate peer client certificates', 'yes', undefined, applyToAll(makeCertSample({ usages: ['serverAuth'] }))],
  ['peers do not trust it', 'no', 'peer-certificate', { b: signedByNewCa }],
  ['it does not trust a peer', 'unknown', 'peer-certificate', { c: signedByNewCa }],
  ['key does not load', 'no', 'peer-certificate', { b: makeProbeSample('internal-error') }],
  ['probe pending', 'unknown', undefined, { c: makeProbeSample('pending') }],
  ['peer ports firewalled', 'yes', undefined, applyToAll(makeProbeSample('unreachable'))],
  [
    'client CA replaced',
    'yes',
    'restart-risk',
    applyToAll(makeCaSample({ flag: 'trusted-ca-file', change: 'replaced' })),
  ],
  ['peer CA added', 'yes', 'restart-risk', applyToAll(makeCaSample({ change: 'extended' }))],
  ['peer CA replaced', 'unknown', 'restart-risk', applyToAll(makeCaSample({ change: 'replaced' }))],
  [
    'peer CA edited on RKE2',
    'unknown',
    'restart-risk',
    { b: makeCaSample({ change: 'extended', path: '/var/lib/rancher/rke2/server/tls/etcd/peer-ca.crt' }) },
  ],
  ['peer CA expired', 'no', 'restart-risk', applyToAll(makeCaSample(expired))],
  ['overlay', 'no', 'restart-risk', { b: makeStorageSample('overlay') }],
  ['overlay of another member', 'yes', 'restart-risk', { c: makeStorageSample('overlay') }],
  ['deleted files', 'no', 'restart-risk', { b: makeStorageSample('deleted') }],
  ['tmpfs', 'no', undefined, applyToAll(makeStorageSample('memory'))],
  ['tmpfs of another member', 'yes', undefined, { c: makeStorageSample('memory') }],
  ['a root overlay', 'no', undefined, applyToAll(makeStorageSample('root-overlay'))],
  ['data that etcd cannot open', 'no', 'restart-risk', { b: makeFilesSample({ closedData }) }],
  [
    'data that an ACL can open',
    'yes',
    undefined,
    { b: makeFilesSample({ closedData: { ...closedData, needsAcl: true } }) },
  ],
  ['--force-new-cluster', 'unknown', 'force-new-cluster', { b: { flags: { forcesNewCluster: true } } }],
])('%s: the gate returns %s, and the warning is %s', (_, answer, check, changes) => {
  const { view, drain } = assessRestart(changes);
  const alarming = view.findings.flatMap((one) => (one.severity === 'info' ? [] : `${one.severity} ${one.check}`));
  expect(drain?.answer).toBe(answer);
  expect([...new Set(alarming)]).toEqual(check ? [`warning ${check}`] : []);
});

test('disabling the check does not open the gate', () => {
  expect(
    assessRestart(applyToAll(makeCertSample(expired)), {}, { thresholds: { checks: { 'peer-certificate': false } } })
      .drain?.answer,
  ).toBe('no');
});

test('the monitor applies the accepted reasons, and the approval records them', () => {
  const options = { ignoredReasons: ['volatile-storage'] } as const;
  const { view, drain } = assessRestart(applyToAll(makeStorageSample('memory')), {}, options);
  expect(drain?.answer).toBe('yes');
  expect(drain?.caveats).toContain(
    'ignored (volatile-storage): its data (/data) is in memory and does not survive a reboot',
  );
  expect(summarizeSafeToStop(view).text).toMatch(/^Safe to take down: b or c\./);
  expect(summarizeSafeToStop(assessRestart(applyToAll(makeStorageSample('memory'))).view).text).toMatch(/^Not safe/);
});

test('allows a restart that may fix the problem', () => {
  expect(assessRestart({ b: makeCaSample({ change: 'extended' }), c: signedByNewCa }).drain?.answer).toBe('yes');
  expect(assessRestart({ b: makeCaSample({ change: 'replaced' }) }, { b: 'leaderless' }).drain?.answer).toBe('yes');
});

test('an approval lists what was not verified', () => {
  expect(assessRestart(applyToAll(makeProbeSample('unreachable'))).drain?.caveats.join()).toContain('not verified');
});

test.each<[string, string, Partial<HostSample>]>([
  [
    'no',
    'a.key is empty',
    { startFaults: [{ effect: 'tls', answer: 'no', fact: toFact('a.key is empty', 'Restore it') }] },
  ],
  [
    'unknown',
    'a.key is gone',
    { startFaults: [{ effect: 'tls', answer: 'unknown', fact: toFact('a.key is gone', 'Restore it') }] },
  ],
  [
    'yes',
    'not read in time',
    { startFaults: [{ effect: 'exit', answer: 'note', fact: toFact('not read in time', '') }] },
  ],
  ['unknown', 'have not been read yet', { isStartPending: true }],
  [
    'yes',
    'applies changes to max-wals (9 in /a)',
    { nextStart: { drift: { changedAt: 0, differences: [{ name: 'max-wals', file: '/a', configured: '9' }] } } },
  ],
])('the next start gives the answer %s: %s', (answer, reason, host) => {
  const { drain } = assessRestart({ b: { host: { ...host, upSeconds: 1 } } });
  expect([drain?.answer, `${drain?.reasons} ${drain?.caveats}`]).toEqual([answer, expect.stringContaining(reason)]);
  expect(assessRestart({ c: { host: { ...host, upSeconds: 1 } } }).drain?.answer).toBe('yes');
});
