import { sleep } from '../../lab/wait.ts';
import type { Probe } from './probe.ts';

/** The default interval of `top`. */
export const refreshSeconds = 2;

/** A program's resource usage. If the program is missing, both lists are empty and shown as not measured. */
export type Usage = {
  /** The mean CPU time per refresh. The kernel's 10 ms steps are too coarse for a single refresh. */
  readonly cpuMs: readonly number[];
  /** The bytes sent to the terminal in each refresh. */
  readonly bytes: readonly number[];
};

export type Period = { readonly warmUpSeconds: number; readonly seconds: number };

/** Measures a running program. It reads the counters midway between refreshes, counted from this call. */
export async function measureUsage(probe: Probe | undefined, { warmUpSeconds, seconds }: Period): Promise<Usage> {
  if (probe === undefined) return { cpuMs: [], bytes: [] };
  const start = performance.now() + (warmUpSeconds + refreshSeconds / 2) * 1000;
  const readAfter = async (refreshes: number) => {
    await sleep(start + refreshes * refreshSeconds * 1000 - performance.now());
    return { cpuMs: probe.cpuMs(), bytes: probe.bytes() };
  };
  const first = await readAfter(0);
  const bytes: number[] = [];
  let last = first;
  while (bytes.length < seconds / refreshSeconds) {
    const now = await readAfter(bytes.length + 1);
    bytes.push(now.bytes - last.bytes);
    last = now;
  }
  return { cpuMs: [(last.cpuMs - first.cpuMs) / bytes.length], bytes };
}

/** Waits until `top` shows that all members are up. */
export const waitForMembers = (probe: Probe, members: number): Promise<number> =>
  probe.waitFor(new RegExp(`${members}/${members} members up`));

/** Measures `top` from its first data. */
export async function measureTop(probe: Probe, members: number, period: Period): Promise<Usage> {
  await waitForMembers(probe, members);
  return measureUsage(probe, period);
}
