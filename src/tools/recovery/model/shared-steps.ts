import { getDistributionProfile } from '../../../model/commands/distributions.ts';
import { appendEtcdocFlags } from '../../../model/commands/etcdctl.ts';
import { isPresent, type Optional } from '../../../model/core/step.ts';
import { listForcedMembers } from '../../../model/maintenance/forced-start.ts';
import { getMemberLabel, isHostUnreachable } from '../../../model/sample/access.ts';
import { explainDenial, listAuthErrors } from '../../../model/sample/connection-errors.ts';
import { guessNodeNames } from '../../../model/sample/kubernetes-sample.ts';
import type { MemberSample } from '../../../model/sample/sample.ts';
import { isAlarmActive } from '../../../model/view/alarms.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { parseUrlHost } from '../../../util/address.ts';
import { joinLabels } from '../../../util/format.ts';
import { capitalize } from '../../../util/strings.ts';
import type { DataFile } from './data-file.ts';
import type { HostPrograms, RescueEvidence, RescueHost } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, type StageId, stopRescue } from './guide.ts';
import { type Precondition, requireGuideField } from './steps/preconditions.ts';
import { sh } from './steps/shell.ts';
import type { RescueTarget } from './steps/step-record.ts';

export const buildEtcdocCommand = ({ flags, programs }: RescueEvidence, args: string): string =>
  `${programs.etcdoc} ${args} ${flags}`.trimEnd();

export function buildInspectCommand({ etcdoc }: HostPrograms, { argument, walArgument }: DataFile): string {
  return (
    etcdoc + (walArgument === undefined ? sh` inspect ${argument}` : sh` inspect ${argument} --wal-dir ${walArgument}`)
  );
}

/** Connects through one member instead of the usual endpoints. */
export function buildEtcdocCommandVia(
  { connection, programs }: RescueEvidence,
  args: string,
  via: RescueTarget,
): string {
  return appendEtcdocFlags(`${programs.etcdoc} ${args}`, connection, [via.sample.endpoint]);
}

/** A member that rejects us is running, but its state is unknown. `args` repeat the command. */
export function findAccessDenial(evidence: RescueEvidence, args: string): RescueGuide | undefined {
  const { view, connection, programs } = evidence;
  const [error] = view === undefined ? [] : listAuthErrors(view);
  if (error === undefined) return undefined;
  const { reason, remedy } = explainDenial(error);
  const guide = { ...stopRescue('unknown', `${capitalize(reason)}.`, remedy), evidence: [error.text] };
  const urls = view?.members.flatMap(({ sample }) => sample.clientUrls.slice(0, 1)) ?? [];
  if (error.code !== 'password-withheld' || urls.length === 0) return guide;
  const command = appendEtcdocFlags(`${programs.etcdoc} ${args}`, connection, urls);
  return { ...guide, advice: [{ where: 'if it is safe to send the password to these addresses', command }] };
}

/** Reruns `command` as a guard. There is no guard if etcdoc runs in a container, because the host cannot run it. */
export function requireSamePlan(
  { programs }: RescueEvidence,
  command: string,
  expected: StageId | 'refused',
): Optional<Precondition> {
  const rescue = `${programs.etcdoc} rescue`;
  const asJson = `${rescue} -o json${command.slice(rescue.length)}`;
  return programs.addresses && requireGuideField(asJson, expected === 'refused' ? 'result' : 'next', expected);
}

/**
 * Guards a start of the local member with its old data. Members without data can create another cluster between the
 * run of the guide and the paste. The block can also be for other hosts, so a missing etcdoc does not fail it.
 */
export const requireNoOtherHistory = (evidence: RescueEvidence): Optional<Precondition> =>
  evidence.programs.addresses && {
    test: `! ${buildEtcdocCommand(evidence, 'rescue -o json quorum')} 2>&1 | grep -q '"otherHistory": true'`,
    failure: 'another cluster has formed',
  };

/** A restore or a replacement keeps the alarms, which block writes. */
export function createDisarmStage(evidence: RescueEvidence, view: ClusterView): Stage | undefined {
  const commands = [
    isAlarmActive(view, 'CORRUPT') && 'disarm corrupt',
    isAlarmActive(view, 'NOSPACE') && 'rescue nospace',
  ].filter(isPresent);
  const steps = commands.map((args) => ({ command: buildEtcdocCommand(evidence, args) }));
  return steps.length === 0 ? undefined : createStage('disarm', 'Clear the alarm that blocks writes', steps);
}

/** The next restart of such a member would drop all others. */
export function createUnforceStage(view: ClusterView): Stage | undefined {
  const forced = listForcedMembers(view);
  if (forced.length === 0) return undefined;
  const title = `Remove force-new-cluster from the settings of ${joinLabels(forced.map(({ member }) => member))}`;
  return createStage(
    'unforce',
    title,
    forced.flatMap(({ reason, remedy }) => [reason, remedy]),
  );
}

/** RKE2 and K3s name a member after its node, plus a suffix that changes when it rejoins. */
export function toStableName({ distribution }: RescueEvidence, name: string): string {
  const { recovery } = getDistributionProfile(distribution);
  return recovery === 'rke2' || recovery === 'k3s' ? (guessNodeNames(name).at(-1) ?? name) : name;
}

export const toRescueTarget = (evidence: RescueEvidence, sample: MemberSample): RescueTarget => ({
  label: sample.node?.name ?? toStableName(evidence, getMemberLabel(sample)),
  sample,
});

/** The local member. Behind NAT, its peer URL names no address of this host. */
export function toLocalTarget(evidence: RescueEvidence, sample: MemberSample): RescueTarget {
  const { addresses = [] } = evidence.programs;
  const host = parseUrlHost(sample.peerUrls[0] ?? '') ?? '';
  return { ...toRescueTarget(evidence, sample), address: addresses.includes(host) ? host : addresses[0] };
}

/** A member that accepts connections is running, even if it then stays silent or rejects us. */
export function isMemberRunning({ status, metrics, statusError, witness }: MemberSample): boolean {
  if (status !== undefined || metrics !== undefined || witness?.isRunning) return true;
  if (statusError === undefined || isHostUnreachable(statusError)) return false;
  return ['timeout', 'tls', 'auth', 'rpc', 'reset'].includes(statusError.kind);
}

export const sharesPeerUrl = (a: Pick<MemberSample, 'peerUrls'>, b: Pick<MemberSample, 'peerUrls'>): boolean =>
  a.peerUrls.some((url) => b.peerUrls.includes(url));

/** A path that contains the local member's name is different on another host. */
export function hasSamePaths({ name = '', dataDir, walDir = '', unit = '' }: RescueHost, otherName: string): boolean {
  const toWords = (text: string) => ` ${text.replace(/[^a-z\d]+/gi, ' ')} `;
  return name === '' || name === otherName || !toWords([dataDir, walDir, unit].join()).includes(toWords(name));
}

/** For a member that is known only from a file. */
export const toUnpolledSample = (member: Partial<MemberSample>): MemberSample => ({
  ...{ id: '', name: '', peerUrls: [], clientUrls: [], learner: false },
  endpoint: member.clientUrls?.[0] ?? '',
  ...member,
});

/**
 * Saves a snapshot at `path`, a shell word. Without quorum, `snapshot` exits with 3 and replaces no file, so the
 * commands accept that code and rename the result. `only` pins a member, whether or not the others agree with it.
 */
export function buildSnapshotCommands(
  evidence: RescueEvidence,
  path: string,
  only: RescueTarget | undefined,
): readonly string[] {
  const part = `${path}.part`;
  const save =
    only === undefined
      ? buildEtcdocCommand(evidence, `snapshot ${part}`)
      : buildEtcdocCommandVia(evidence, `snapshot ${part} --no-expand`, only);
  return [`rm -rf ${part}`, `{ ${save} || [ $? = 3 ]; }`, `mv -bT ${part} ${path}`];
}

/** The comparison counts only once the cluster has all of its members. */
export function createHashStage(evidence: RescueEvidence, { isDue }: { readonly isDue: boolean }): Stage {
  const hashes = isDue ? evidence.hashes : undefined;
  const title = 'Compare the hashes of all members';
  if (hashes === undefined) return createStage('hash', title, []);
  if (hashes.level === 'ok') return createStage('hash', `${title}: ${hashes.headline}`, [], { isDone: true });
  if (hashes.obstacle)
    return createStage('hash', `The hashes cannot be compared, because ${hashes.obstacle}`, [], { isDone: true });
  const details = { command: buildEtcdocCommand(evidence, 'diagnose hashkv') };
  return createStage('hash', title, [capitalize(hashes.headline), details]);
}

/** The --initial-cluster value for `joining`. etcd identifies its peers by URL, so their names only have to differ. */
export function formatMemberPairs(members: readonly MemberSample[], joining: MemberSample): string {
  const isUnique = (name: string) => name !== '' && members.filter((other) => other.name === name).length === 1;
  const toName = (member: MemberSample) => (member === joining || isUnique(member.name) ? member.name : member.id);
  return members.flatMap((member) => member.peerUrls.map((url) => `${toName(member)}=${url}`)).join();
}
