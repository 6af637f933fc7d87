import { setImmediate as turn } from 'node:timers/promises';
import type { HostFiles } from '../../collector/discovery/host-files.ts';
import { processIds } from '../../collector/discovery/processes.ts';

export { hostWithProcesses } from '../../collector/host/kernel-files.ts';

/** The name of a process as the kernel has it, of 15 characters at most; undefined when it has ended. */
export const processName = (host: HostFiles, pid: number): string | undefined => host.text(`/proc/${pid}/comm`)?.trim();

const atOnce = 32;

/** Calls `look` for each process, and lets others work in between, as there may be thousands. Ends early when it is cancelled or `look` gives false. */
export async function eachProcess(
  host: HostFiles,
  signal: AbortSignal,
  look: (pid: number) => boolean | undefined,
): Promise<void> {
  for (const [index, pid] of processIds(host).entries()) {
    if (index % atOnce === atOnce - 1) await turn();
    if (signal.aborted || look(pid) === false) return;
  }
}
