import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { hasExited, killChild, startChild } from './children.ts';
import type { LabMember } from './member.ts';
import { eventually } from './wait.ts';

/** Delays each fdatasync of a member until the returned function is called. Needs strace and ptrace permission. */
export async function slowDownDisk(member: LabMember, milliseconds: number): Promise<() => Promise<void>> {
  await assertStrace();
  const delay = `inject=fdatasync:delay_exit=${Math.round(milliseconds * 1000)}`;
  const log = `${member.logFile}.strace`;
  const args = ['-f', '-q', '-o', '/dev/null', '-e', 'trace=fdatasync', '-e', delay, '-p', String(member.pid)];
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
