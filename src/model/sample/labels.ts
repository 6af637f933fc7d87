import { labelOf } from './access.ts';
import type { MemberSample } from './sample.ts';

type Named = Pick<MemberSample, 'id' | 'name'>;

/** A member's name for people, so that it stands for no other: members of one name have the first digits of their ids beside it, `default:8e9e`. */
export function labelAmong(members: readonly Named[], member: Named): string {
  const others = members.filter(({ id, name }) => name === member.name && id !== member.id);
  if (member.name === '' || others.length === 0) return labelOf(member);
  const digits = member.id.slice(0, 4);
  return `${member.name}:${others.some(({ id }) => id.startsWith(digits)) ? member.id : digits}`;
}
