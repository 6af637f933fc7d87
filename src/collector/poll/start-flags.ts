import type { MemberSample } from '../../model/sample/sample.ts';
import type { StartFlags } from '../../model/sample/start-flags.ts';
import { readFlags } from '../discovery/command-line.ts';

const deadlineMs = 2000;

/**
 * Adds to each member the few flags that matter of its command line, which etcd shows beside its metrics. The page is read once for each
 * connection to the member, beside the polls, and nothing else of it is kept.
 */
export function createStartFlags(text: (url: string, deadlineMs: number) => Promise<string>) {
  const known = new Map<string, { readonly connectedMono: number | undefined; flags?: StartFlags | undefined }>();

  const withFlags = (member: MemberSample, all: readonly MemberSample[]): MemberSample => {
    const { id, status } = member;
    if (status === undefined) return member;
    const before = known.get(id);
    if (before !== undefined && before.connectedMono === status.connectedMono)
      return before.flags === undefined ? member : { ...member, flags: before.flags };
    if (!hasOwnPages(member, all)) return member;
    const asked: NonNullable<typeof before> = { connectedMono: status.connectedMono };
    known.set(id, asked);
    text(`${member.endpoint}/debug/vars`, deadlineMs).then(
      (page) => {
        asked.flags = startFlagsIn(page);
      },
      () => undefined,
    );
    return member;
  };

  return (members: readonly MemberSample[]): readonly MemberSample[] => {
    for (const id of known.keys()) if (!members.some((member) => member.id === id)) known.delete(id);
    return members.map((member) => withFlags(member, members));
  };
}

/** Whether its client port has just answered HTTP, and leads to no other member. */
const hasOwnPages = ({ id, endpoint, metrics }: MemberSample, all: readonly MemberSample[]): boolean =>
  metrics?.from === `${endpoint}/metrics` && all.every((other) => other.id === id || other.endpoint !== endpoint);

/** Undefined where the command line does not say how etcd runs: it has a config file, takes all from its environment, or is part of another program. */
export function startFlagsIn(page: string): StartFlags | undefined {
  const flags = readFlags(commandLineIn(page));
  if (flags['config-file'] !== undefined || flags['advertise-client-urls'] === undefined) return undefined;
  const ms = (name: string) => (/^[1-9]\d{0,8}$/.test(flags[name] ?? '') ? Number(flags[name]) : undefined);
  return {
    heartbeatMs: ms('heartbeat-interval'),
    electionMs: ms('election-timeout'),
    forcesNewCluster: /^(1|t|true)$/i.test(flags['force-new-cluster'] ?? '') || undefined,
    tuning: Object.entries(flags)
      .filter(isTuningFlag)
      .slice(0, maxTuningFlags)
      .map(([name, value]) => `${name}=${value}`),
  };
}

function commandLineIn(page: string): readonly string[] {
  try {
    const { cmdline } = JSON.parse(page);
    return Array.isArray(cmdline) ? cmdline.map(String) : [];
  } catch {
    return [];
  }
}

const maxTuningFlags = 50;

/** Leaves out flags that can hold a secret, that differ between members by design, or that have their own check. */
const isTuningFlag = ([name, value]: [string, string]): boolean =>
  /^(true|false|(\d{1,15}(ms|s|m|h)){1,3}|-?\d{1,15})$/.test(value) &&
  !/^initial-|(name|token|password|user|key|dir|file|id|cn)$|^force-new-cluster$|^quota-backend-bytes$|.{80}/.test(
    name,
  );
