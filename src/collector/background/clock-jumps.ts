/** A smaller jump of the clock is not taken for a pause. */
const minJumpMs = 4000;
/** Covers the window and the time before it in which leases are decoded. */
const maxTimes = 2000;

/**
 * A timestamp from a host whose clock is ahead looks like a pause in the WAL. The other hosts then keep renewing their
 * leases with times within that pause, while the clock stands still. `undated` has the clock's values since such a jump.
 */
export function createJumpDetector() {
  const times: number[] = [];
  const undated = new Set<number>();
  /** Each lease's newest renewal, and its first one since the clock last advanced. */
  const leases = new Map<string, { newest: number; first: number; clock: number }>();
  return {
    undated: undated as ReadonlySet<number>,
    advance(at: number): void {
      if (times.push(at) > 2 * maxTimes) times.splice(0, maxTimes);
    },
    addRenewal(key: string, at: number): void {
      const clock = times.at(-1) ?? 0;
      const lease = leases.getOrInsert(key, { newest: at, first: at, clock });
      // A member that was frozen proposes its old requests when it continues.
      if (at < lease.newest) return;
      Object.assign(lease, { newest: at, clock }, lease.clock !== clock && { first: at });
      if (at - lease.first < minJumpMs || at >= clock) return;
      const index = times.findLastIndex((time) => time <= at);
      if ((times[index + 1] ?? 0) - (times[index] ?? Infinity) < minJumpMs) return;
      for (const time of times.slice(index)) undated.add(time);
    },
  };
}
