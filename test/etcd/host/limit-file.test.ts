import { expect, test } from 'vitest';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { findCpuStatFile } from '../../../src/etcd/host/process-stats.ts';

const top = '/sys/fs/cgroup';

test.each<[string, string, Readonly<Record<string, string>>, string]>([
  ['its own without any limit', '0::/pod/etcd', { 'pod/cpu.max': 'max 100000\n' }, 'pod/etcd'],
  ['one above it', '0::/pod/etcd', { 'pod/cpu.max': '5000 100000\n', 'pod/etcd/cpu.max': 'max 100000\n' }, 'pod'],
  ['the smaller', '0::/pod/etcd', { 'pod/cpu.max': '5000 10000\n', 'pod/etcd/cpu.max': '9000 100000\n' }, 'pod/etcd'],
  [
    'one above it in the first version',
    '3:cpu,cpuacct:/pod/etcd\n0::/',
    { 'cpu/pod/cpu.cfs_quota_us': '3000\n', 'cpu/pod/cpu.cfs_period_us': '100000\n' },
    'cpu/pod',
  ],
])('the cgroup used for throttling is %s', (_, groups, files, group) => {
  const text = (path: string) => (path === '/proc/70/cgroup' ? groups : files[path.slice(top.length + 1)]);
  expect(findCpuStatFile({ ...openHost('/none'), text }, 70)).toBe(`${top}/${group}/cpu.stat`);
});
