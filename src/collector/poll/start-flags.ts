import type { MemberSample, StartFlags } from '../../model/sample/sample.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { isRecord, tryParseJson } from '../../util/json.ts';
import { readFlags } from '../discovery/command-line.ts';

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

export const isConfiguredByFlags = (flags: Readonly<Record<string, string>>): boolean =>
  flags['config-file'] === undefined && flags['advertise-client-urls'] !== undefined;

/** Returns undefined if etcd uses a config file, is configured only by its environment, or is embedded. */
export function parseStartFlags(page: string): StartFlags | undefined {
  const flags = readFlags(parseCmdline(page));
  if (!isConfiguredByFlags(flags)) return undefined;
  const parseMs = (name: string) => (/^[1-9]\d{0,8}$/.test(flags[name] ?? '') ? Number(flags[name]) : undefined);
  return {
    heartbeatMs: parseMs('heartbeat-interval'),
    electionMs: parseMs('election-timeout'),
    forcesNewCluster: /^(1|t|true)$/i.test(flags['force-new-cluster'] ?? '') || undefined,
    tuning: Object.entries(flags)
      .filter(isTuningFlag)
      .slice(0, maxTuningFlags)
      .map(([name, value]) => `${name}=${value}`),
  };
}

/** The command line on a `/debug/vars` page, or an empty list for any other text. */
export function parseCmdline(page: string): readonly string[] {
  const vars = tryParseJson(page);
  return isRecord(vars) && Array.isArray(vars.cmdline) ? vars.cmdline.map(String) : [];
}

const maxTuningFlags = 50;

/** Flags that can hold a secret, that differ between members by design, or that have their own check. */
const ignoredFlag =
  /^initial-|(name|token|password|user|key|dir|file|id|cn)$|^force-new-cluster$|^quota-backend-bytes$|.{80}/;

const isTuningFlag = ([name, value]: [string, string]): boolean =>
  /^(true|false|(\d{1,15}(ms|s|m|h)){1,3}|-?\d{1,15})$/.test(value) && !ignoredFlag.test(name);
