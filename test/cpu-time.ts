/** The CPU time that this process spends on `work`. Unlike wall-clock time, it does not grow on a busy machine. */
export function measureCpuSeconds(work: () => unknown): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}
