import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { hasExited, startChild } from '../children.ts';
import type { EtcdApi } from '../clients/etcd-api.ts';
import type { FailpointServer } from '../inject/failpoints.ts';
import { type EtcdVersion, resolveEtcdBinary } from '../servers/binaries.ts';
import { eventually } from '../wait.ts';

export type MemberUrls = {
  /** The actual URL of the gRPC API. */
  readonly clientUrl: string;
  /** The advertised client URL. */
  readonly advertisedUrl: string;
  readonly listenClientUrls: readonly string[];
  /** The advertised peer URL. With `proxyPeers`, it points to the member's proxy. */
  readonly peerUrl: string;
  readonly listenPeerUrl: string;
  /** The base URL that serves /metrics. */
  readonly metricsUrl: string;
  /** The client URL for HTTP only, when it is split from gRPC. */
  readonly httpUrl: string | undefined;
};

/** A restart updates `pid`, `version` and `id`. Changes to `flags` apply at the next start. */
export type LabMember = MemberUrls & {
  readonly name: string;
  readonly dataDir: string;
  readonly logFile: string;
  /** All flags except the name, URLs and initial cluster. */
  flags: readonly string[];
  /** A command that runs etcd in its own place. */
  launcher?: readonly string[] | undefined;
  /** Replaces the stock etcd. */
  readonly failpoints?: FailpointServer | undefined;
  readonly api: EtcdApi;
  version: EtcdVersion;
  /** The member ID in hex. Empty until it is known. */
  id: string;
  child: (ChildProcess & { readonly pid: number }) | undefined;
  /** 0 until etcd has been started. */
  readonly pid: number;
};

export type Bootstrap = { readonly initialCluster: string; readonly state: 'new' | 'existing' };

/** Starts the member's etcd, which ignores `bootstrap` if its data directory exists. */
export async function launchMember(member: LabMember, bootstrap: Bootstrap): Promise<void> {
  const { launcher = [], failpoints } = member;
  const program = failpoints?.program ?? (await resolveEtcdBinary(member.version)).etcd;
  const environment = failpoints ? ['env', `GOFAIL_HTTP=${failpoints.address}`] : [];
  const [command = '', ...args] = [...environment, ...launcher, program, ...buildArgs(member, bootstrap)];
  member.child = startChild(command, args, member.logFile);
}

/** Starts a newly added member. Retries, because etcd exits if it queries a peer that has not applied the addition. */
export async function joinCluster(member: LabMember, initialCluster: string): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    await launchMember(member, { initialCluster, state: 'existing' });
    try {
      return await waitUntilReady([member]);
    } catch (error) {
      if (isRunning(member) || attempt === 10) throw error;
    }
  }
}

/** Waits until the server log reports that the member is serving peer traffic. */
export async function waitForPeerServer(member: LabMember): Promise<void> {
  const isServing = async () => /now serving peer|serving peer traffic/.test(await readFile(member.logFile, 'utf8'));
  const label = `${JSON.stringify(member.name)} serving peers`;
  await eventually(isServing, { failFast: () => assertRunning(member), label });
}

/** Waits until each member responds and knows a leader. */
export async function waitUntilReady(members: readonly LabMember[], timeoutMs = 90_000): Promise<void> {
  for (const member of members) {
    const status = await eventually(
      async () => {
        const response = await member.api.status(1_000);
        return response.leader === undefined ? undefined : response;
      },
      { timeoutMs, failFast: () => assertRunning(member), label: `member ${JSON.stringify(member.name)} ready` },
    );
    member.id = status.memberId;
  }
}

/** A frozen member counts as running. */
export function isRunning(member: LabMember): boolean {
  return member.child !== undefined && !hasExited(member.child);
}

/** If etcd has exited, throws with the last error in its server log. */
function assertRunning(member: LabMember): void {
  if (isRunning(member)) return;
  const lines = existsSync(member.logFile) ? readFileSync(member.logFile, 'utf8').trim().split('\n') : [];
  const lastMessage =
    lines.findLast((line) => /"level":"(fatal|error|panic)"|address already in use/.test(line)) ?? lines.at(-1);
  throw new Error(`lab: etcd of ${JSON.stringify(member.name)} has ended: ${lastMessage ?? 'its log is empty'}`);
}

function buildArgs(member: LabMember, bootstrap: Bootstrap): string[] {
  const httpFlags = member.httpUrl === undefined ? [] : [`--listen-client-http-urls=${member.httpUrl}`];
  return [
    `--name=${member.name}`,
    `--data-dir=${member.dataDir}`,
    `--listen-client-urls=${member.listenClientUrls.join(',')}`,
    `--advertise-client-urls=${member.advertisedUrl}`,
    `--listen-peer-urls=${member.listenPeerUrl}`,
    `--initial-advertise-peer-urls=${member.peerUrl}`,
    `--initial-cluster=${bootstrap.initialCluster}`,
    `--initial-cluster-state=${bootstrap.state}`,
    ...httpFlags,
    ...member.flags.map((flag) => adaptFlag(member.version, flag)),
  ];
}

/** etcd 3.7 dropped the `experimental-` prefix from its flags. */
const adaptFlag = (version: EtcdVersion, flag: string): string =>
  version === '3.7' ? flag.replace(/^--experimental-/, '--') : flag;
