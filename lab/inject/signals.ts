import { readdirSync, readFileSync } from 'node:fs';
import { killChild } from '../children.ts';
import { renewToken } from '../cluster/auth.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { isRunning, type LabMember, launchMember, waitUntilReady } from '../cluster/member.ts';
import type { EtcdVersion } from '../servers/binaries.ts';

export async function kill9(member: LabMember): Promise<void> {
  if (member.child !== undefined) await killChild(member.child, 'SIGKILL');
}

/** Shuts a member down gracefully. A leader transfers leadership first. */
export async function terminate(member: LabMember): Promise<void> {
  if (member.child !== undefined) await killChild(member.child, 'SIGTERM');
}

/** Freezes a member, so that it accepts connections but never responds. */
export function pause(member: LabMember): void {
  process.kill(member.pid, 'SIGSTOP');
  // A thread on another core stops slightly later, and can respond until then.
  const deadline = performance.now() + 5_000;
  while (!isStopped(member.pid) && performance.now() < deadline) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}

/** Whether every thread is stopped, in a tracing stop or dead. */
function isStopped(pid: number): boolean {
  return readdirSync(`/proc/${pid}/task`).every((thread) => {
    const state = /\) (\w) [^)]*$/.exec(readThreadStat(pid, thread))?.[1];
    return state === undefined || 'TtZX'.includes(state);
  });
}

function readThreadStat(pid: number, thread: string): string {
  try {
    return readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8');
  } catch {
    // The thread has exited.
    return '';
  }
}

export function resume(member: LabMember): void {
  process.kill(member.pid, 'SIGCONT');
}

export type RestartOptions = { readonly version?: EtcdVersion | undefined; readonly wait?: boolean | undefined };

/** Restarts a member and waits until it is ready. Pass `wait: false` if there will be no quorum. */
export async function restart(cluster: LabCluster, member: LabMember, options: RestartOptions = {}): Promise<void> {
  if (isRunning(member)) await terminate(member);
  member.version = options.version ?? member.version;
  const initialCluster = cluster.members.map((peer) => `${peer.name}=${peer.peerUrl}`).join(',');
  await launchMember(member, { initialCluster, state: 'existing' });
  if (options.wait === false) return;
  await renewToken(cluster, member);
  await waitUntilReady([member]);
}
