import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { type ProcessResult, type RunOptions, runProgram } from '../../../lab/program/program.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';

/** One entry of `etcdctl endpoint status -w json`. */
export type EndpointStatus = {
  readonly Endpoint: string;
  readonly Status: {
    readonly header: { readonly member_id: number; readonly revision: number };
    readonly dbSize: number;
    readonly leader: number;
    readonly raftIndex: number;
    readonly errors?: readonly string[];
  };
};

/** Creates runners for etcdoc and etcdctl. Both reach the cluster through the ETCDCTL_* variables. */
export function createClusterRunner(cluster: LabCluster) {
  const { tls, endpoints } = cluster;
  const files = tls && { ETCDCTL_CACERT: tls.ca, ETCDCTL_CERT: tls.cert, ETCDCTL_KEY: tls.key };
  const env = { ETCDCTL_ENDPOINTS: endpoints[0] ?? '', ...files };
  const etcdctl = async (...args: string[]): Promise<string> => {
    const binary = await resolveEtcdBinary(cluster.members[0]?.version ?? '3.4');
    const etcdctlEnv = { ...env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: cluster.endpoints.join() };
    // Since etcd 3.6, only etcdutl has `snapshot status`.
    const etcdutl = join(dirname(binary.etcdctl), 'etcdutl');
    const program = args.join(' ').startsWith('snapshot status') && existsSync(etcdutl) ? etcdutl : binary.etcdctl;
    return (await promisify(execFile)(program, args, { env: etcdctlEnv })).stdout;
  };
  return {
    env,
    run: (args: readonly string[], options: RunOptions = {}): Promise<ProcessResult> =>
      runProgram(args, { ...options, env: { ...env, ...options.env } }),
    etcdctl,
    /** Returns each member's status as etcdctl reports it, keyed by endpoint. */
    readStatuses: async (): Promise<ReadonlyMap<string, EndpointStatus['Status']>> => {
      const members = JSON.parse(await etcdctl('endpoint', 'status', '-w', 'json')) as readonly EndpointStatus[];
      return new Map(members.map(({ Endpoint, Status }) => [Endpoint, Status]));
    },
  };
}

const fillerValue = new Uint8Array(64 * 1024).fill(120);

/** Writes and deletes data, so that most of each database file is unused after a compaction. */
export async function leaveUnusedSpace({ members: [member] }: LabCluster, mebibytes = 1): Promise<void> {
  if (member === undefined) throw new Error('the cluster has no member');
  for (let written = 0; written < mebibytes * 16; written += 1)
    await member.api.put(`unused/${written % 100}`, fillerValue);
  await member.api.deleteRange('unused/');
}

/** Returns the names of the members that the output reports as defragmented, in order. */
export const listDefragmentedMembers = (stdout: string): string[] =>
  [...stdout.matchAll(/ done +(\S+) is defragmented/g)].map(([, name = '']) => name);

/** Throws if the server logs show overlapping defragmentations. Returns the number of defragmentations. */
export function assertSerialDefrags({ members }: LabCluster): number {
  const intervals = members.flatMap(({ name, logFile }) => {
    const log = readFileSync(logFile, 'utf8');
    const findTimes = (message: string) =>
      [...log.matchAll(new RegExp(`"ts":"([^"]+)"[^\\n]*"msg":"${message}"`, 'g'))].map(([, at = '']) =>
        Date.parse(at),
      );
    const ends = findTimes('finished defragment');
    return findTimes('starting defragment').map((from, index) => ({
      name,
      from,
      to: ends[index] ?? Number.POSITIVE_INFINITY,
    }));
  });
  const sorted = intervals.toSorted((a, b) => a.from - b.from);
  for (const [index, { from, name }] of sorted.entries()) {
    const previous = sorted[index - 1];
    if (previous !== undefined && previous.to > from) throw new Error(`${name} did not wait for ${previous.name}`);
  }
  return sorted.length;
}
