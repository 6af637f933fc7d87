import { getOrCreate, memoizeRecent } from '../../../util/collections.ts';
import { formatDuration, joinLabels, joinNames, plural } from '../../../util/format.ts';
import { formatDay } from '../../../util/time.ts';
import type { CheckId } from '../../core/check-id.ts';
import { rotateCaAdvice } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { seesLeader } from '../../sample/access.ts';
import {
  type CertificateFault,
  findLatentCertificateFaults,
  findPeerCertificate,
  rejectsIssuer,
} from '../../sample/certificate-faults.ts';
import type { CaFile, VolatileData } from '../../sample/host-sample.ts';
import type { StartFault } from '../../sample/local-node.ts';
import type { Facts } from '../../view/facts.ts';
import { isVoter } from '../../view/quorum.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, type CheckFinding, listUnmeasured } from '../check.ts';

/** A problem that is harmless while a member runs, but takes effect at its next restart. */
export type RestartRisk = {
  readonly id: string;
  /** The check that warns about it. Without one, only the drain gate mentions it. */
  readonly check?: CheckId | undefined;
  /** Whether the member would rejoin after a restart. This becomes the drain gate's verdict. */
  readonly canRejoin: 'yes' | 'no' | 'unknown';
  readonly losesData?: boolean | undefined;
  /** A clause about the member: "its data is on ...". */
  readonly text: string;
  readonly effect?: string | undefined;
  readonly evidence?: string | undefined;
  readonly remedy: string;
};

/** The checks and the drain gate share this list. It is derived from facts, so alert settings cannot change it. */
export const listRestartRisks = (member: MemberView, facts: Facts): readonly RestartRisk[] =>
  rules.flatMap((rule) => rule(member, facts) ?? []);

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
  return getOrCreate(faultCache(members), `${sample.id} ${time}`, () => {
    const samples = members.map((member) => member.sample);
    return findLatentCertificateFaults(sample, samples, time);
  });
}

type RiskRule = (member: MemberView, facts: Facts) => RestartRisk | readonly RestartRisk[] | undefined;

/** Worst first. */
const rules: readonly RiskRule[] = [
  checkStorage,
  checkNextStart,
  checkOwnCertificate,
  checkPeersCertificates,
  checkCaFiles,
  listPendingChanges,
];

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
function checkNextStart(member: MemberView): readonly RestartRisk[] {
  return (member.sample.host?.startFaults ?? []).map(({ effect, doubt, isSilent, text, remedy }) => {
    const verdict = doubt === undefined ? 'no' : doubt === 'possible' ? 'unknown' : 'yes';
    return {
      id: `start-${effect}`,
      check: isSilent || doubt === 'caveat' ? undefined : 'restart-risk',
      canRejoin: effect === 'peers' ? allowIfPartitioned(member, verdict) : verdict,
      losesData: effect === 'data',
      text,
      effect: doubt === undefined ? startEffects[effect] : 'etcd keeps running, but its next start is in doubt.',
      remedy,
    };
  });
}

/** An edit that no rule objects to is no reason to refuse, but the operator has to know that the restart applies it. */
function listPendingChanges({ sample }: MemberView): RestartRisk | undefined {
  const { differences = [], uncompared } = sample.host?.nextStart?.drift ?? {};
  const changes = differences.flatMap(({ name, configured = 'unset', file, overriddenBy }) =>
    overriddenBy === undefined ? `${name} (${configured} in ${file})` : [],
  );
  if (uncompared !== undefined) changes.push(uncompared);
  if (changes.length === 0) return undefined;
  return {
    id: 'pending-changes',
    canRejoin: 'yes',
    text: `its restart applies changes to ${joinNames(changes)}`,
    remedy: '',
  };
}

const dataLoss = { check: 'restart-risk', canRejoin: 'no', losesData: true } as const;
const storageRisks: Readonly<Record<VolatileData['storage'], Omit<RestartRisk, 'id' | 'remedy'>>> = {
  deleted: {
    ...dataLoss,
    text: 'its data files were deleted',
    effect: 'etcd still has them open, and loses the data when it exits.',
  },
  overlay: {
    ...dataLoss,
    text: 'its data is on an overlay file system, not on a volume',
    effect: 'The data is lost when the container is removed.',
  },
  'empty-dir': {
    ...dataLoss,
    text: 'its data is in an emptyDir volume',
    effect: 'The data is lost when the pod is evicted or deleted.',
  },
  // Test clusters use these two on purpose.
  memory: { canRejoin: 'yes', text: 'its data is on tmpfs and does not survive a reboot' },
  'root-overlay': { canRejoin: 'yes', text: 'its data is on an overlay that is possibly not persistent' },
};

function checkStorage({ sample }: MemberView, { members }: Facts): RestartRisk | undefined {
  const data = sample.host?.startFiles?.volatileData;
  if (data === undefined) return undefined;
  const { storage, path } = data;
  const rebuild =
    members.length > 1
      ? 'replace the member with one on a persistent volume, while all others are healthy (etcdoc rescue member)'
      : 'restore that new snapshot to a persistent volume; later writes are lost';
  const fix =
    storage === 'deleted' || storage === 'empty-dir'
      ? rebuild
      : `stop etcd, copy its data directory to a volume and start it there. If stopping removes the container, ${rebuild}`;
  const remedy = `Save a snapshot on persistent storage. Then ${fix}`;
  return { id: storage, evidence: `etcd has its files open in ${path}`, remedy, ...storageRisks[storage] };
}

/** The CA names of K3s, RKE2 and kOps, which reissue expired certificates when they start. */
const renewingIssuers = /^CN=etcd-peer(-ca@\d+|s-ca-\w+)$/;

/** A member that is already partitioned loses nothing by a restart, which can even fix it. */
const allowIfPartitioned = ({ sample }: MemberView, verdict: RestartRisk['canRejoin']) =>
  seesLeader(sample) === false ? 'yes' : verdict;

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

function checkOwnCertificate(member: MemberView, facts: Facts): RestartRisk | undefined {
  const faults = listFaultsDuringDrain(member, facts);
  if (faults.length === 0) return undefined;
  const issuer = findPeerCertificate(member.sample)?.issuer ?? '';
  const isRenewedAtStart = faults.every(({ isExpired }) => isExpired) && renewingIssuers.test(issuer);
  const canRejoin = isRenewedAtStart ? 'yes' : allowIfPartitioned(member, 'no');
  return { id: 'peer-certificate', check: 'peer-certificate', canRejoin, ...describeCertificateFaults(faults) };
}

/** Both ends verify a new connection, and any voter can be the leader by the time the member is back. */
function checkPeersCertificates(member: MemberView, facts: Facts): RestartRisk | undefined {
  const peers = facts.members.filter(
    (peer) => peer.sample.peerTls && peer.id !== member.id && isVoter(peer) && seesLeader(peer.sample),
  );
  const invalid = peers.filter((peer) => listFaultsDuringDrain(peer, facts).some(({ kind }) => kind !== 'trust'));
  if (invalid.length > 0)
    return {
      id: 'certificates-of-peers',
      canRejoin: allowIfPartitioned(member, 'no'),
      text: `it would reject the peer ${plural(invalid, 'certificate')} of ${joinLabels(invalid)}`,
      remedy: `Renew the peer ${plural(invalid, 'certificate')} of ${joinLabels(invalid)} (see etcdoc check)`,
    };
  const untrusted = peers.filter((peer) => rejectsIssuer(member.sample, peer.sample));
  // With a new CA file, the restart fixes the problem.
  if (untrusted.length === 0 || listCaFiles(member).some((file) => isPeerCa(file) && file.change)) return undefined;
  return {
    id: 'untrusted-peers',
    canRejoin: allowIfPartitioned(member, 'unknown'),
    text: `it does not trust the peer CA of ${joinLabels(untrusted)}`,
    remedy: `Make sure that its --peer-trusted-ca-file contains the CAs of all members, then restart etcd. ${rotateCaAdvice}`,
  };
}

const listCaFiles = ({ sample }: MemberView) => sample.host?.startFiles?.caFiles ?? [];
const isPeerCa = ({ flag }: CaFile) => flag === 'peer-trusted-ca-file';

function checkCaFiles(member: MemberView, { at, quorum }: Facts): RestartRisk | undefined {
  const files = listCaFiles(member);
  const hasTlsPeers = quorum.voters > 1 && member.sample.peerUrls[0]?.startsWith('https:');
  const peerCa = hasTlsPeers ? files.find(isPeerCa) : undefined;
  const changed = [peerCa, files.find((file) => !isPeerCa(file))].find((file) => file?.change);
  const evidence = changed && `--${changed.flag} ${changed.path} has a certificate that is newer than the process`;
  const effect = 'etcd reads its CA files only at startup, so it still trusts the old CA.';
  const check = 'restart-risk';
  if (peerCa !== undefined && peerCa.notAfter < at)
    return {
      id: 'peer-ca-expired',
      check,
      canRejoin: allowIfPartitioned(member, 'no'),
      text: `its peer CA expired on ${formatDay(peerCa.notAfter)}`,
      effect: 'Open peer connections keep working, but new ones fail.',
      evidence: `every certificate in ${peerCa.path} has expired`,
      remedy: `Renew the CA on all members, then restart them all. Expect a short loss of quorum. ${rotateCaAdvice}`,
    };
  if (changed === undefined) return undefined;
  const text = 'its CA file changed after etcd started';
  // RKE2 restarts etcd when it writes the file itself, so this is probably a manual edit.
  if (/\/server\/tls\/etcd\/(peer|server)-ca\.crt$/.test(changed.path)) {
    const remedy = `If you edited the file, restore it. ${rotateCaAdvice}`;
    return { id: 'ca-edited', check, canRejoin: 'unknown', text, effect, evidence, remedy };
  }
  // A CA that was renewed with the same key is harmless, but the old key is not known.
  if (peerCa?.change === 'replaced')
    return {
      id: 'peer-ca-replaced',
      check,
      canRejoin: allowIfPartitioned(member, 'unknown'),
      text: 'its peer CA was replaced after etcd started',
      effect,
      evidence,
      remedy:
        'Put both CAs in the file and keep the old peer certificates. Restart the members one at a time, then switch the certificates',
    };
  const remedy = 'Restart the members one at a time. Keep the old CA in the file while certificates from it are in use';
  return { id: 'ca-changed', check, canRejoin: 'yes', text, effect, evidence, remedy };
}

const needsHost = "needs etcdoc on the member's host, with access to the etcd process";

export const restartRiskCheck: Check = {
  id: 'restart-risk',
  title: 'restart risk',
  alertText: 'the member might not survive a restart',
  alertRemedy: 'Do not restart it. Run etcdoc check on its host, which names the file at fault.',
  runbook: 'configuration-risks',
  inputs: "each member's settings, TLS files, addresses, data, mounts and supervisor",
  evaluateMember: (member, _, facts) =>
    (member.sample.host?.startFiles ?? (member.access === 'down' ? undefined : member.sample.host?.startFaults)) &&
    reportRestartRisks('restart-risk', member, facts, 'the files of the etcd process'),
  unmeasured: (facts) => listUnmeasured(facts, ({ sample }) => (sample.host?.startFiles ? undefined : needsHost)),
  notApplicable: (members) => (members.some(({ sample }) => sample.host?.startFiles) ? undefined : needsHost),
  isInconclusive: (_, member) => member?.access !== 'full' || member.sample.host?.isStartPending === true,
};

/** One warning for all the restart risks of a member that belong to this check. */
function reportRestartRisks(
  check: CheckId,
  member: MemberView,
  facts: Facts,
  source: string,
): CheckFinding | undefined {
  const risks = listRestartRisks(member, facts).filter((risk) => risk.check === check);
  const [worst] = risks;
  const text = risks.map((risk) => risk.text).join('; ');
  return worst && { severity: 'warning', text, remedy: `${worst.remedy}.`, source };
}
