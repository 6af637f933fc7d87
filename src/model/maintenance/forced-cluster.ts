import { describeForcedStart, findForcedStart, isForcedStartCertain } from '../checks/config/forced-start.ts';
import type { SettingOrigin } from '../sample/next-start.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';

type ForcedMember = {
  readonly member: MemberView;
  readonly origin: SettingOrigin;
  /** False if only the running process is known to have the setting, so it could have been removed since. */
  readonly isCertain: boolean;
  /** A sentence that names the member, the setting and its file. */
  readonly reason: string;
  /** The whole fix, including a daemon-reload or a restart if one is needed. */
  readonly remedy: string;
};

/** The members whose next start would, or could, drop all other members. Settings that were not seen do not count. */
export const listForcedMembers = ({ members }: Pick<Facts, 'members'>): readonly ForcedMember[] =>
  members.flatMap((member) => {
    const forced = findForcedStart(member.sample);
    if (forced === undefined) return [];
    const { text, remedy } = describeForcedStart(forced);
    const origin = { kind: forced.kind, file: forced.file };
    return { member, origin, isCertain: isForcedStartCertain(forced), reason: `${member.label} ${text}`, remedy };
  });
