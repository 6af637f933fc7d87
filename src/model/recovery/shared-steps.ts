import { capitalize } from '../../util/strings.ts';
import { getDistributionProfile } from '../commands/distributions.ts';
import { appendEtcdocFlags } from '../commands/etcdctl.ts';
import { isPresent } from '../core/step.ts';
import { getMemberLabel } from '../sample/access.ts';
import { explainDenial, listAuthErrors } from '../sample/connection-errors.ts';
import { guessNodeNames } from '../sample/kubernetes-sample.ts';
import type { MemberSample } from '../sample/sample.ts';
import { isAlarmActive } from '../view/alarms.ts';
import type { ClusterView } from '../view/view.ts';
import type { DataFile } from './data-file.ts';
import type { HostPrograms, RescueEvidence } from './evidence.ts';
import { createStage, type RescueGuide, type Stage, stopRescue } from './guide.ts';
import { type RescueTarget, sh } from './procedures/procedure.ts';

export const buildEtcdocCommand = ({ flags, programs }: RescueEvidence, args: string): string =>
  `${programs.etcdoc} ${args} ${flags}`.trimEnd();

export const buildInspectCommand = ({ etcdoc }: HostPrograms, { argument }: DataFile): string =>
  etcdoc + sh` inspect ${argument}`;

/** Connects through one member instead of the usual endpoints. */
export function buildEtcdocCommandVia(
  { connection, programs }: RescueEvidence,
  args: string,
  via: RescueTarget,
): string {
  return appendEtcdocFlags(`${programs.etcdoc} ${args}`, connection, [via.sample.endpoint]);
}

/** A member that rejects us is running, but its state is unknown. */
export function findAccessDenial({ view }: RescueEvidence): RescueGuide | undefined {
  const [error] = view === undefined ? [] : listAuthErrors(view);
  const denial = error && explainDenial(error);
  return denial && stopRescue('unknown', `${capitalize(denial.reason)}.`, denial.remedy);
}

/** A restore or a replacement keeps the alarms, which block writes. */
export function createDisarmStage(evidence: RescueEvidence, view: ClusterView): Stage | undefined {
  const commands = [
    isAlarmActive(view, 'CORRUPT') && 'disarm corrupt',
    isAlarmActive(view, 'NOSPACE') && 'rescue nospace',
  ].filter(isPresent);
  const steps = commands.map((args) => ({ command: buildEtcdocCommand(evidence, args) }));
  return steps.length === 0 ? undefined : createStage('disarm', 'Clear the alarm that blocks writes', steps);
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

/** For a member that is known only from a file. */
export const toUnpolledSample = (member: Partial<MemberSample>): MemberSample => ({
  ...{ id: '', name: '', peerUrls: [], clientUrls: [], learner: false },
  endpoint: member.clientUrls?.[0] ?? '',
  ...member,
});

/** `only` pins the member, where another one could be behind or corrupt. */
export function buildSnapshotCommand(evidence: RescueEvidence, file: string, only: RescueTarget | undefined): string {
  const args = sh`snapshot ${file} --replace`;
  if (only === undefined) return buildEtcdocCommand(evidence, args);
  return buildEtcdocCommandVia(evidence, `${args} --no-expand`, only);
}

/** The comparison counts only once the cluster has all of its members. */
export function createHashStage(evidence: RescueEvidence, isDue: boolean): Stage {
  const hashes = isDue ? evidence.hashes : undefined;
  const title = 'Compare the hashes of all members';
  if (hashes === undefined) return createStage('hash', title, []);
  if (hashes.level === 'ok') return createStage('hash', `${title}: ${hashes.summary}`, [], true);
  const details = { command: buildEtcdocCommand(evidence, 'diagnose hashkv') };
  return createStage('hash', title, [capitalize(hashes.summary), details]);
}

/** The --initial-cluster value for `joining`. etcd identifies its peers by URL, so their names only have to differ. */
export function formatMemberPairs(members: readonly MemberSample[], joining: MemberSample): string {
  const isUnique = (name: string) => name !== '' && members.filter((other) => other.name === name).length === 1;
  const toName = (member: MemberSample) => (member === joining || isUnique(member.name) ? member.name : member.id);
  return members.flatMap((member) => member.peerUrls.map((url) => `${toName(member)}=${url}`)).join();
}
