import { setImmediate as yieldToLoop } from 'node:timers/promises';
import type { HostFiles } from '../discovery/host-files.ts';
import { listPids } from '../discovery/processes.ts';

/** The kernel truncates the name to 15 characters. Returns undefined if the process has exited. */
export const readProcessName = (host: HostFiles, pid: number): string | undefined =>
  host.text(`/proc/${pid}/comm`)?.trim();

const batchSize = 32;

/** Yields to the event loop between batches, as there can be thousands of processes. Stops if `visit` returns false. */
export async function visitProcesses(
  host: HostFiles,
  signal: AbortSignal,
  visit: (pid: number) => boolean | undefined,
): Promise<void> {
  for (const [index, pid] of listPids(host).entries()) {
    if (index % batchSize === batchSize - 1) await yieldToLoop();
    if (signal.aborted || visit(pid) === false) return;
  }
}
