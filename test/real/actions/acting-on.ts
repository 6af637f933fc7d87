import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type Ended, type RunOptions, runProgram } from '../../cli/program.ts';
import { resolveEtcdBinary } from '../../lab/binaries.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';

/** A member as etcdctl tells of it. */
export type Told = {
  readonly Endpoint: string;
  readonly Status: {
    readonly header: { readonly member_id: number; readonly revision: number };
    readonly dbSize: number;
    readonly leader: number;
    readonly raftIndex: number;
    readonly errors?: readonly string[];
  };
};

/** The program and etcdctl on a cluster; both find it by the variables of etcdctl. */
export function actingOn(cluster: LabCluster) {
  const { tls, endpoints } = cluster;
  const files = tls && { ETCDCTL_CACERT: tls.ca, ETCDCTL_CERT: tls.cert, ETCDCTL_KEY: tls.key };
  const env = { ETCDCTL_ENDPOINTS: endpoints[0] ?? '', ...files };
  const etcdctl = async (...words: string[]): Promise<string> => {
    const binary = await resolveEtcdBinary(cluster.members[0]?.version ?? '3.4');
    const exported = { ...env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: cluster.endpoints.join() };
    // From 3.6 on etcdutl tells of a snapshot file, not etcdctl.
    const etcdutl = join(dirname(binary.etcdctl), 'etcdutl');
    const program = words.join(' ').startsWith('snapshot status') && existsSync(etcdutl) ? etcdutl : binary.etcdctl;
    return (await promisify(execFile)(program, words, { env: exported })).stdout;
  };
  return {
    env,
    run: (args: readonly string[], options: RunOptions = {}): Promise<Ended> =>
      runProgram(args, { ...options, env: { ...env, ...options.env } }),
    etcdctl,
    /** What etcdctl says of each member, by its endpoint. */
    told: async (): Promise<ReadonlyMap<string, Told['Status']>> => {
      const members = JSON.parse(await etcdctl('endpoint', 'status', '-w', 'json')) as readonly Told[];
      return new Map(members.map(({ Endpoint, Status }) => [Endpoint, Status]));
    },
  };
}

const piece = new Uint8Array(64 * 1024).fill(120);

/** Writes some MB and deletes them: after a compaction most of each database file is unused. */
export async function leaveUnusedSpace({ members: [member] }: LabCluster, mebi = 1): Promise<void> {
  if (member === undefined) throw new Error('the cluster has no member');
  for (let written = 0; written < mebi * 16; written += 1) await member.api.put(`unused/${written % 100}`, piece);
  await member.api.deleteRange('unused/');
}

/** The members in the order in which the output tells that they were defragmented. */
export const defragmentedIn = (stdout: string): string[] =>
  [...stdout.matchAll(/ done +(\S+) is defragmented/g)].map(([, name = '']) => name);

/** Fails when two members were defragmented at the same time, by their own logs. Gives how often members were. */
export function oneAtATime({ members }: LabCluster): number {
  const found = members.flatMap(({ name, logFile }) => {
    const log = readFileSync(logFile, 'utf8');
    const times = (what: string) =>
      [...log.matchAll(new RegExp(`"ts":"([^"]+)"[^\\n]*"msg":"${what}"`, 'g'))].map(([, at = '']) => Date.parse(at));
    const ends = times('finished defragment');
    return times('starting defragment').map((from, at) => ({ name, from, to: ends[at] ?? Number.POSITIVE_INFINITY }));
  });
  const all = found.toSorted((a, b) => a.from - b.from);
  for (const [at, { from, name }] of all.entries()) {
    const before = all[at - 1];
    if (before !== undefined && before.to > from) throw new Error(`${name} did not wait for ${before.name}`);
  }
  return all.length;
}
