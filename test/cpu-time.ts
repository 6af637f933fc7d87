/** The CPU time that this thread spends on `work`. Unlike wall-clock time, it does not grow on a busy machine. */
export function measureCpuSeconds(work: () => unknown): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1e6;
}
