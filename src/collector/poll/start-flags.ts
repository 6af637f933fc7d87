import { toStartFlags } from '../../etcd/host/start-flags.ts';
import type { MemberSample, StartFlags } from '../../model/sample/sample.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { isRecord, tryParseJson } from '../../util/json.ts';

const timeoutMs = 2000;

/**
 * Adds selected command line flags to each member, from `/debug/vars`. The page is read in the background, once per
 * connection, and nothing else from it is retained.
 */
export function createStartFlags(readText: (url: string, timeoutMs: number) => Promise<string>) {
  const cache = new Map<string, { readonly connectedMono: number | undefined; flags?: StartFlags | undefined }>();

  const addFlags = (member: MemberSample, members: readonly MemberSample[]): MemberSample => {
    const { id, status } = member;
    if (status === undefined) return member;
    const cached = cache.get(id);
    if (cached !== undefined && cached.connectedMono === status.connectedMono)
      return cached.flags === undefined ? member : { ...member, flags: cached.flags };
    if (!hasDirectHttp(member, members)) return member;
    const entry: NonNullable<typeof cached> = { connectedMono: status.connectedMono };
    cache.set(id, entry);
    readText(`${member.endpoint}/debug/vars`, timeoutMs).then(
      (page) => {
        entry.flags = parseStartFlags(page);
      },
      () => undefined,
    );
    return member;
  };

  return (members: readonly MemberSample[]): readonly MemberSample[] => {
    dropUnlistedIds(cache, members);
    return members.map((member) => addFlags(member, members));
  };
}

/** Whether the member's client port has just served HTTP, and is not shared with another member. */
const hasDirectHttp = ({ id, endpoint, metrics }: MemberSample, members: readonly MemberSample[]): boolean =>
  metrics?.from === `${endpoint}/metrics` && members.every((other) => other.id === id || other.endpoint !== endpoint);

export const parseStartFlags = (page: string): StartFlags | undefined => toStartFlags(parseCmdline(page));

/** The command line on a `/debug/vars` page, or an empty list for any other text. */
export function parseCmdline(page: string): readonly string[] {
  const vars = tryParseJson(page);
  return isRecord(vars) && Array.isArray(vars.cmdline) ? vars.cmdline.map(String) : [];
}
