import { joinLabels, joinNames, plural } from '../../util/format.ts';
import { type Caveat, type GateResult, gateResults, type Refusal } from '../core/gate-result.ts';
import { isPresent } from '../core/step.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';
import { type ConditionRules, type DrainContext, markGap, markUnchecked } from './condition.ts';
import { checkVolatileStorage, explainUnreadLaunch, restartRules } from './restart-risks.ts';

const { proof, routineProof, pending } = gateResults;

const subject = 'next start';

/** Whether the member would rejoin after a restart. Only its own host shows most of that. */
export const startRules = {
  storage: {
    findObjections: ({ facts, member }) => restartRules.storage(member, facts),
    prove: ({ member }) => proveStorage(member, 'its data survives a restart of etcd'),
  },
  'volatile-storage': {
    findObjections: ({ facts, member }) => checkVolatileStorage(member, { hasPeers: facts.members.length > 1 }),
    prove: ({ member }) => proveStorage(member, 'its data is not in memory or on a root overlay'),
  },
  files: {
    findObjections: ({ member }) => [
      checkPendingFiles([member]),
      ...restartRules.files(member),
      ...listChanges(member),
    ],
    prove: proveFiles,
  },
  unit: { findObjections: ({ member }) => restartRules.unit(member), prove: proveUnit },
  'peer-certificates': {
    findObjections: ({ facts, member }) => [
      checkPendingCertificates(facts),
      ...restartRules['peer-certificates'](member, facts),
    ],
    prove: provePeerCertificates,
  },
  boot: {
    findObjections: () => [],
    prove: ({ member }) => describeUnseen(member, markGap('the firewall and the rest of the boot are not checked')),
  },
} as const satisfies Readonly<Record<string, ConditionRules>>;

/** The restart risks are incomplete until the files of `members` have been read. */
export function checkPendingFiles(members: readonly MemberView[]): Refusal | undefined {
  if (members.some(({ sample }) => sample.host?.isStartPending))
    return pending('start-pending', "etcd's settings and files have not been read yet");
  return undefined;
}

export function checkPendingCertificates({ members }: Facts): Refusal | undefined {
  if (!members.some(({ sample }) => sample.peerTls?.state === 'pending')) return undefined;
  return pending('peer-tls-pending', 'the peer certificates have not been read yet');
}

/** A daemon that relays the metrics of a host can lack access to its files. */
const isHostSeen = ({ sample: { host } }: MemberView): boolean =>
  host !== undefined && (host.from === undefined || host.inspection !== undefined);

/** From another host, one caveat covers everything that only the member's own host shows. */
const describeOtherHost = ({ label }: MemberView): Caveat => ({
  ...markGap(`its next start is not checked (ask on ${label})`, subject),
  listed: `not checked; run this command on ${label}`,
});

const describeUnseen = (member: MemberView, onHost: Caveat): Caveat =>
  isHostSeen(member) ? onHost : describeOtherHost(member);

const proveStorage = (member: MemberView, reason: string): GateResult =>
  member.sample.host?.startFiles
    ? routineProof(reason)
    : describeUnseen(member, markUnchecked('its storage is not checked'));

/** An edit that no rule objects to is no reason to refuse, but only a start can verify it. */
export function listChanges({ sample: { host } }: Pick<MemberView, 'sample'>): readonly Caveat[] {
  const { differences = [], uncompared } = host?.nextStart?.drift ?? {};
  const { changedFiles = uncompared ? [uncompared] : [], strayManifests = [] } = host?.inspection ?? {};
  const settings = differences.flatMap(({ name, configured = 'unset', file, overriddenBy }) =>
    overriddenBy === undefined ? `${name} (${configured} in ${file})` : [],
  );
  const unread = host && (changedFiles.length > 0 || settings.length > 0) ? explainUnreadLaunch(host) : undefined;
  return [
    changedFiles.length > 0 &&
      `${joinNames(changedFiles)} changed after etcd started, and ${plural(changedFiles, 'is', 'are')} not verified`,
    strayManifests.length > 0 &&
      `${joinNames(strayManifests)} also ${plural(strayManifests, 'defines', 'define')} etcd's pod, and it is not verified which file the kubelet runs`,
    settings.length > 0 && `its restart applies changes to ${joinNames(settings)}`,
    unread !== undefined && `its next start is not checked: ${unread}`,
  ]
    .filter(isPresent)
    .map((reason) => markUnchecked(reason, 'changed files'));
}

/** The running etcd is the proof of the files that are older than it. */
function proveFiles({ member }: DrainContext): GateResult {
  const { host } = member.sample;
  if (host === undefined || !isHostSeen(member)) return describeOtherHost(member);
  const unread = explainUnreadLaunch(host);
  if (unread !== undefined)
    return {
      ...markUnchecked(`its next start is not checked: ${unread}`, subject),
      listed: `its files are not checked: ${unread}`,
    };
  const file = host.inspection?.launchFile;
  if (host.inspection?.isWorking) return proof(`etcd runs from ${file}, and none of its files has changed`);
  return markUnchecked(`${file} has no known fault, but no working etcd proves it`, subject);
}

function proveUnit({ member }: DrainContext): GateResult {
  const { host } = member.sample;
  const { name, startsAtBoot } = host?.inspection?.unit ?? {};
  if (startsAtBoot) return proof(`${name} starts at boot`);
  // The caveat of `proveFiles` covers a start that was not read at all.
  const mark = host && explainUnreadLaunch(host) === undefined ? markUnchecked : markGap;
  if (name === undefined) return describeUnseen(member, mark('no systemd unit is checked'));
  const why = startsAtBoot === undefined ? 'systemctl did not respond' : 'systemd does not run it';
  return markUnchecked(`${name} is not checked, because ${why}`, name);
}

/** An unread certificate does not block, because firewalls often restrict the peer port. */
function provePeerCertificates({ facts: { members } }: DrainContext): GateResult {
  const running = members.filter(({ state }) => state.kind !== 'never-started');
  const secured = running.filter(({ sample }) => !sample.peerUrls[0]?.startsWith('http:'));
  if (secured.length === 0) return routineProof('the peers use no certificates');
  const unread = secured.filter(({ sample }) => sample.peerTls?.certificate === undefined);
  if (unread.length === 0) return routineProof('the peer certificates are valid');
  const blocked = unread.filter(({ sample }) => sample.peerTls?.state === 'unreachable');
  if (blocked.length === 0) return markUnchecked(`the peer certificates of ${joinLabels(unread)} are not verified`);
  const reason = `the peer certificates of ${joinLabels(blocked)} are not verified (peer port unreachable)`;
  return markUnchecked(reason, 'peer certificates');
}
