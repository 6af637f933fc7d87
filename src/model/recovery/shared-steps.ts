import { capitalize } from '../../util/strings.ts';
import { createCommands } from '../commands/commands.ts';
import { getDistributionProfile } from '../commands/distributions.ts';
import { getMemberLabel } from '../sample/access.ts';
import { guessNodeNames } from '../sample/kubernetes-sample.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { RescueEvidence } from './evidence.ts';
import { createStage, type Stage } from './guide.ts';
import { type RescueTarget, sh } from './procedures/procedure.ts';

export const buildEtcdocCommand = ({ flags }: RescueEvidence, args: string): string =>
  `etcdoc ${args} ${flags}`.trimEnd();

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
  return createCommands(undefined, evidence.connection).etcdoc(`${args} --no-expand`, undefined, only).command;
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
