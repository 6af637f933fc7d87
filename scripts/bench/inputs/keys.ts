import type { LabMember } from '../../../lab/cluster/member.ts';

/** Returns the key of an object of one of three resources in 200 namespaces, with a generated name. */
export function buildObjectKey(index: number): string {
  const name = `web-5d9c7b6f4-${(Math.imul(index + 1, 0x9e3779b1) >>> 0).toString(36)}`;
  return `/registry/${['events', 'pods', 'configmaps'][index % 3]}/team-${index % 200}/${name}`;
}

export async function fillKeys({ api }: LabMember, count: number, value: string): Promise<void> {
  for (let from = 0; from < count; from += 125)
    await api.putAll(Array.from({ length: 125 }, (_, index) => [buildObjectKey(from + index), value]));
}
