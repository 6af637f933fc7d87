import { type ChildProcess, spawn } from 'node:child_process';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasExited, killChild, startChild } from '../children.ts';
import type { LabMember } from '../cluster/member.ts';
import { eventually } from '../wait.ts';

/** Delays each fdatasync of a member until the returned function is called. Needs strace and ptrace permission. */
export const slowDownDisk = (member: LabMember, milliseconds: number) => delayCalls(member, 'fdatasync', milliseconds);

/** Delays each write to the WAL. etcd's fsync metric does not include it. */
export function slowDownWalWrites(member: LabMember, milliseconds: number) {
  const files = globSync(join(member.dataDir, 'member/wal/*.wal'));
  return delayCalls(member, 'write', milliseconds, files);
}

/** Delays each fdatasync of the database. The WAL stays fast, so the member still votes. */
export const slowDownBackend = (member: LabMember, milliseconds: number) =>
  delayCalls(member, 'fdatasync', milliseconds, [join(member.dataDir, 'member/snap/db')]);

/** Without `files`, the calls on any file are delayed. */
async function delayCalls(
  member: LabMember,
  call: string,
  milliseconds: number,
  files: readonly string[] = [],
): Promise<() => Promise<void>> {
  await assertStrace();
  const delay = `inject=${call}:delay_exit=${Math.round(milliseconds * 1000)}`;
  const log = `${member.logFile}.strace`;
  const args = [
    '-f',
    '-q',
    '-o',
    '/dev/null',
    ...files.flatMap((file) => ['-P', file]),
    '-e',
    `trace=${call}`,
    '-e',
    delay,
    '-p',
    String(member.pid),
  ];
  const tracer = startChild('strace', args, log);
  await eventually(
    () => {
      if (hasExited(tracer)) throw new Error(readFileSync(log, 'utf8').trim());
      return listThreads(member.pid).every((thread) => readTracerPid(member.pid, thread) === tracer.pid);
    },
    { label: `strace on ${JSON.stringify(member.name)}` },
  );
  // SIGTERM lets strace detach cleanly. SIGKILL would leave the delayed calls to the kernel.
  return () => killChild(tracer, 'SIGTERM');
}

function listThreads(pid: number): string[] {
  return readdirSync(`/proc/${pid}/task`);
}

function readTracerPid(pid: number, thread: string): number {
  try {
    return Number(/^TracerPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8'))?.[1]);
  } catch {
    return Number.NaN;
  }
}

async function assertStrace(): Promise<void> {
  const probe: ChildProcess = spawn('strace', ['-V'], { stdio: 'ignore' });
  const isInstalled = await new Promise<boolean>((resolve) => {
    probe.once('error', () => resolve(false));
    probe.once('exit', (code) => resolve(code === 0));
  });
  if (!isInstalled) throw new Error('lab: a slow disk needs strace (apt-get install strace)');
}
