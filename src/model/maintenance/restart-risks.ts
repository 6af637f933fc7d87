import { memoizeRecent } from '../../util/collections.ts';
import { formatDuration, joinLabels, joinNames, plural } from '../../util/format.ts';
import { formatDay } from '../../util/time.ts';
import { describeFault } from '../commands/fault-advice.ts';
import { type Caveat, gateResults, type Refusal } from '../core/gate-result.ts';
import { isPresent, rotateCaAdvice, type Step } from '../core/step.ts';
import { timings } from '../core/timings.ts';
import { seesLeader } from '../sample/access.ts';
import {
  type CertificateFault,
  findLatentCertificateFaults,
  findPeerCertificate,
  rejectsIssuer,
} from '../sample/certificate-faults.ts';
import type { CaFile, HostSample, VolatileData } from '../sample/host-sample.ts';
import type { StartFault } from '../sample/local-node.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { Facts } from '../view/facts.ts';
import { isVoter } from '../view/quorum.ts';
import type { MemberView } from '../view/view.ts';

const { note, no, unknown } = gateResults;

/** A problem that is harmless while a member runs, but takes effect at its next restart. */
type Objection = (Caveat | Refusal) & { readonly remedy: Step };

type Member = Pick<MemberView, 'sample'>;

/** The rules by the condition of the drain gate that they belong to, worst first. */
export const restartRules = {
  storage: (member, { members }) => checkStorage(member, { hasPeers: members.length > 1 }),
  files: (member: Member) => checkNextStart(member, (effect) => effect !== 'supervisor'),
  unit: (member: Member) => checkNextStart(member, (effect) => effect === 'supervisor'),
  'peer-certificates': (member, facts) =>
    [
      checkOwnCertificate(member, facts),
      checkPeersCertificates(member, facts),
      checkCaFiles(member, facts.at, { hasPeers: facts.quorum.voters > 1 }),
    ].filter(isPresent),
} as const satisfies Readonly<Record<string, (member: MemberView, facts: Facts) => readonly Objection[]>>;

/** The checks and the gates share this list. Each reason is a clause about the member: "its data is on ...". */
export const listRestartRisks = (member: MemberView, facts: Facts): readonly Objection[] =>
  Object.values(restartRules).flatMap((rule) => rule(member, facts));

/** The results of the rules that need only the sample of the member's host, by condition. */
export const listHostObjections = (sample: MemberSample, at: number) => ({
  storage: checkStorage({ sample }, { hasPeers: true }),
  'volatile-storage': checkVolatileStorage({ sample }, { hasPeers: true }),
  files: restartRules.files({ sample }),
  unit: restartRules.unit({ sample }),
  'peer-certificates': [checkCaFiles({ sample }, at, { hasPeers: true })].filter(isPresent),
});

const toObjection = (answer: StartFault['answer'], id: string, reason: string, remedy: string): Objection => ({
  ...{ note, no, unknown }[answer](id, reason, remedy),
  remedy,
});

export const describeCertificateFaults = (faults: readonly CertificateFault[]) => ({
  text: `its peer certificate ${joinNames(faults.map(({ summary }) => summary))}`,
  remedy: `Issue a new certificate ${joinNames(faults.map(({ requirement }) => requirement))}. etcd loads the new files without a restart`,
});

/** The checks and the drain gate evaluate every pair of members, so the results for recent views are cached. */
const faultCache = memoizeRecent<readonly MemberView[], Map<string, readonly CertificateFault[]>>(() => new Map());

/** The certificate faults that would break a new peer connection `aheadSeconds` from now. */
export function listLatentFaults({ sample }: MemberView, { members, at }: Facts, aheadSeconds = 0) {
  if (sample.peerTls === undefined) return [];
  const time = at + aheadSeconds * 1000;
  return faultCache(members).getOrInsertComputed(`${sample.id} ${time}`, () => {
    const samples = members.map((member) => member.sample);
    return findLatentCertificateFaults(sample, samples, time);
  });
}

const startEffects: Readonly<Record<StartFault['effect'], string>> = {
  exit: 'etcd keeps running, but would not start again.',
  tls: 'etcd keeps running, but would not start again.',
  data: 'After a restart, etcd would not have the data that it has now.',
  peers: 'After a restart, the member could not connect to its peers.',
  clients: 'After a restart, etcd would not serve the clients of this node.',
  identity: 'This server cannot finish starting.',
  supervisor: 'etcd keeps running, but nothing would start it after a reboot.',
};

/** The faults that `findStartFaults` and the supervisor's state show on the member's host. */
function checkNextStart(member: Member, isWanted: (effect: StartFault['effect']) => boolean): readonly Objection[] {
  const faults = listStartFaults(member).filter(({ effect }) => isWanted(effect));
  return faults.map(describeFault).map(({ effect, answer, isSilent, text, brief, remedy }) => {
    const objection = toObjection(
      effect === 'peers' ? allowIfPartitioned(member, answer) : answer,
      `start-${effect}`,
      text,
      remedy,
    );
    if (isSilent || answer === 'note') return objection;
    const outcome = answer === 'no' ? startEffects[effect] : 'etcd keeps running, but its next start is in doubt.';
    return {
      ...objection,
      warning: { check: 'restart-risk', shortReason: brief, effect: outcome, losesData: effect === 'data' },
    };
  });
}

function listStartFaults({ sample: { host } }: Member): readonly StartFault[] {
  const faults = host?.startFaults ?? [];
  if (host?.startFiles?.closedData === undefined) return faults;
  const { needsAcl, ...names } = host.startFiles.closedData;
  const fact = { kind: needsAcl ? 'data-needs-acl' : 'closed-data', ...names } as const;
  return [...faults, { effect: 'exit', answer: needsAcl ? 'note' : 'no', fact }];
}

type Storage = VolatileData['storage'];

/** The storage that loses the data at a restart of etcd or its container. */
const storageRisks: Readonly<Partial<Record<Storage, { readonly text: string; readonly effect: string }>>> = {
  deleted: {
    text: 'its data files were deleted',
    effect: 'etcd still has them open, and loses the data when it exits.',
  },
  overlay: {
    text: 'its data is on an overlay file system, not on a volume',
    effect: 'The data is lost when the container is removed.',
  },
  'empty-dir': {
    text: 'its data is in an emptyDir volume',
    effect: 'The data is lost when the pod is evicted or deleted.',
  },
};

/** The storage that loses the data with its host. */
const volatileStorageTexts: Readonly<Partial<Record<Storage, string>>> = {
  memory: 'is in memory and does not survive a reboot',
  'root-overlay': 'is on the root overlay, not on a volume',
};

const listVolatileFiles = ({ sample }: Member) => sample.host?.startFiles?.volatileFiles ?? [];

function checkStorage(member: Member, { hasPeers }: { readonly hasPeers: boolean }): readonly Objection[] {
  return listVolatileFiles(member).flatMap(({ storage, path }) => {
    const risk = storageRisks[storage];
    if (risk === undefined) return [];
    const evidence = `etcd has its files open in ${path}`;
    const warning = { check: 'restart-risk', effect: risk.effect, evidence, losesData: true } as const;
    return { ...no(storage, risk.text, adviseMove(storage, hasPeers)), warning };
  });
}

/** Only the drain gate has this rule, because such storage can be deliberate and an upgrade needs no reboot. */
export function checkVolatileStorage(member: Member, { hasPeers }: { readonly hasPeers: boolean }): readonly Refusal[] {
  return listVolatileFiles(member).flatMap(({ storage, path, isWal }) => {
    const text = volatileStorageTexts[storage];
    if (text === undefined) return [];
    return no(storage, `its ${isWal ? 'WAL' : 'data'} (${path}) ${text}`, adviseMove(storage, hasPeers, isWal));
  });
}

function adviseMove(storage: Storage, hasPeers: boolean, isWal = false): string {
  const rebuild = hasPeers
    ? 'replace the member with one on a persistent volume, while all others are healthy (etcdoc rescue member)'
    : 'restore that new snapshot to a persistent volume; later writes are lost';
  const fix =
    storage === 'deleted' || storage === 'empty-dir'
      ? rebuild
      : `stop etcd, copy its ${isWal ? 'WAL' : 'data'} directory to a volume and start it there. If stopping removes the container, ${rebuild}`;
  return `Save a snapshot on persistent storage. Then ${fix}`;
}

/** The CA names of K3s, RKE2 and kOps, which reissue expired certificates when they start. */
const renewingIssuers = /^CN=etcd-peer(-ca@\d+|s-ca-\w+)$/;

/** A member that is already partitioned loses nothing by a restart, which can even fix it. */
const allowIfPartitioned = ({ sample }: Member, answer: StartFault['answer']) =>
  seesLeader(sample) === false ? 'note' : answer;

/** A drain approval is valid for as long as the lock lasts, so the certificates must outlast the lock. */
function listFaultsDuringDrain(member: MemberView, facts: Facts): readonly CertificateFault[] {
  const current = listLatentFaults(member, facts);
  if (current.length > 0) return current;
  const { drainLockSeconds } = timings;
  return listLatentFaults(member, facts, drainLockSeconds).map((fault) => ({
    ...fault,
    summary: `expires within ${formatDuration(drainLockSeconds)}`,
    requirement: 'that is valid for longer',
  }));
}

function checkOwnCertificate(member: MemberView, facts: Facts): Objection | undefined {
  const faults = listFaultsDuringDrain(member, facts);
  if (faults.length === 0) return undefined;
  const issuer = findPeerCertificate(member.sample)?.issuer ?? '';
  const isRenewedAtStart = faults.every(({ isExpired }) => isExpired) && renewingIssuers.test(issuer);
  const answer = isRenewedAtStart ? 'note' : allowIfPartitioned(member, 'no');
  const { text, remedy } = describeCertificateFaults(faults);
  return { ...toObjection(answer, 'peer-certificate', text, remedy), warning: { check: 'peer-certificate' } };
}

/** Both ends verify a new connection, and any voter can be the leader by the time the member is back. */
function checkPeersCertificates(member: MemberView, facts: Facts): Objection | undefined {
  const peers = facts.members.filter(
    (peer) => peer.sample.peerTls && peer.id !== member.id && isVoter(peer) && seesLeader(peer.sample),
  );
  const invalid = peers.filter((peer) => listFaultsDuringDrain(peer, facts).some(({ kind }) => kind !== 'trust'));
  if (invalid.length > 0) {
    const certificates = `the peer ${plural(invalid, 'certificate')} of ${joinLabels(invalid)}`;
    const remedy = `Renew ${certificates} (see etcdoc check)`;
    return toObjection(
      allowIfPartitioned(member, 'no'),
      'certificates-of-peers',
      `it would reject ${certificates}`,
      remedy,
    );
  }
  const untrusted = peers.filter((peer) => rejectsIssuer(member.sample, peer.sample));
  // With a new CA file, the restart fixes the problem.
  if (untrusted.length === 0 || listCaFiles(member).some((file) => isPeerCa(file) && file.change)) return undefined;
  return toObjection(
    allowIfPartitioned(member, 'unknown'),
    'untrusted-peers',
    `it does not trust the peer CA of ${joinLabels(untrusted)}`,
    `Make sure that its --peer-trusted-ca-file contains the CAs of all members, then restart etcd. ${rotateCaAdvice}`,
  );
}

const listCaFiles = ({ sample }: Member) => sample.host?.startFiles?.caFiles ?? [];
const isPeerCa = ({ flag }: CaFile) => flag === 'peer-trusted-ca-file';

function checkCaFiles(member: Member, at: number, { hasPeers }: { readonly hasPeers: boolean }): Objection | undefined {
  const files = listCaFiles(member);
  const hasTlsPeers = hasPeers && member.sample.peerUrls[0]?.startsWith('https:');
  const peerCa = hasTlsPeers ? files.find(isPeerCa) : undefined;
  const check = 'restart-risk';
  if (peerCa !== undefined && peerCa.notAfter < at) {
    const text = `its peer CA expired on ${formatDay(peerCa.notAfter)}`;
    const remedy = `Renew the CA on all members, then restart them all. Expect a short loss of quorum. ${rotateCaAdvice}`;
    const effect = 'Open peer connections keep working, but new ones fail.';
    const warning = { check, effect, evidence: `every certificate in ${peerCa.path} has expired` } as const;
    return { ...toObjection(allowIfPartitioned(member, 'no'), 'peer-ca-expired', text, remedy), warning };
  }
  const changed = [peerCa, files.find((file) => !isPeerCa(file))].find((file) => file?.change);
  if (changed === undefined) return undefined;
  const evidence = `--${changed.flag} ${changed.path} has a certificate that is newer than the process`;
  const effect = 'etcd reads its CA files only at startup, so it still trusts the old CA.';
  return { ...describeCaChange(member, changed, peerCa), warning: { check, effect, evidence } };
}

function describeCaChange(member: Member, { path }: CaFile, peerCa: CaFile | undefined): Objection {
  const text = 'its CA file changed after etcd started';
  // RKE2 restarts etcd when it writes the file itself, so this is probably a manual edit.
  if (/\/server\/tls\/etcd\/(peer|server)-ca\.crt$/.test(path))
    return unknown('ca-edited', text, `If you edited the file, restore it. ${rotateCaAdvice}`);
  // A CA that was renewed with the same key is harmless, but the old key is not known.
  if (peerCa?.change === 'replaced')
    return toObjection(
      allowIfPartitioned(member, 'unknown'),
      'peer-ca-replaced',
      'its peer CA was replaced after etcd started',
      'Put both CAs in the file and keep the old peer certificates. Restart the members one at a time, then switch the certificates',
    );
  const remedy = 'Restart the members one at a time. Keep the old CA in the file while certificates from it are in use';
  return toObjection('note', 'ca-changed', text, remedy);
}

/** Says why the settings of the next start are unknown on a host that etcdoc can see. Undefined if they were read. */
export function explainUnreadLaunch({ inspection }: HostSample): string | undefined {
  if (inspection?.launchFile === undefined) return 'no unit or manifest that starts this etcd was found';
  return inspection.isComplete ? undefined : `${inspection.launchFile} does not show all settings of this etcd`;
}
