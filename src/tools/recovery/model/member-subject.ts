import type { MemberSample } from '../../../model/sample/sample.ts';
import { selectMembersByName } from '../../../model/view/members/members.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import type { DataFile } from './data-file.ts';
import { type FileEvidence, listFormerMembers, type ProbedMember } from './evidence.ts';
import { toStableName, toUnpolledSample } from './shared-steps.ts';

export type ReplacementEvidence = FileEvidence & {
  readonly view: ClusterView;
  readonly isNewHost: boolean;
  /** The snapshot of the first stage. It also remembers the member after its removal. */
  readonly snapshotPath: string;
  readonly snapshot: DataFile | undefined;
  /** What responds on the host of the member to replace, whichever cluster it belongs to. */
  readonly occupant?: ProbedMember | undefined;
};

/** The member to replace. `listed` is its current entry, which has no name between `member add` and its first start. */
export type MemberSubject = { readonly sample: MemberSample; readonly listed: MemberView | undefined };

/** Returns all matches: none if the name is unknown and has no peer URL, and several if it is ambiguous. */
export function findMemberSubjects(
  evidence: ReplacementEvidence,
  name: string,
  urls?: readonly string[],
): MemberSubject[] {
  const { view, snapshot, files, host } = evidence;
  const formerMembers = listFormerMembers(files);
  // A member that has not started has no name, but its address can identify its node.
  const toSubject = (listed: MemberView) => {
    const { sample } = listed;
    return { listed, sample: sample.name === '' && sample.node?.name === name ? { ...sample, name } : sample };
  };
  const findListed = (text: string) =>
    selectMembersByName(view.members, text, ({ id, label, sample }) => ({ id, label, node: sample.node?.name }));
  const named = findListed(name);
  if (named.length > 0) return named.map(toSubject);

  const [known] = [snapshot?.members ?? [], formerMembers, host?.initialMembers ?? []].flatMap((members) =>
    selectMembersByName(members.map(toUnpolledSample), name, (member) => ({ id: member.id, label: member.name })),
  );
  const peerUrls = urls ?? known?.peerUrls ?? [];
  if (peerUrls.length === 0) return [];
  const sample = toUnpolledSample({ id: known?.id ?? '', name: known?.name ?? name, peerUrls });
  const listed = view.members.find((member) => member.sample.peerUrls.some((url) => peerUrls.includes(url)));
  if (listed === undefined) return [{ sample, listed }];
  if (listed.sample.name === '') return [{ listed, sample: { ...listed.sample, name: sample.name } }];
  const isSame = toStableName(evidence, listed.sample.name) === toStableName(evidence, sample.name);
  return [isSame ? toSubject(listed) : { sample, listed: undefined }];
}
