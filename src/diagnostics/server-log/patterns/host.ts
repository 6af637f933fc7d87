import { clientFailures, type LogKind, type LogPattern, slowRequests } from './log-pattern.ts';

const defineKernelPattern = (title: string, regex: RegExp, advice: string): LogPattern => ({
  id: 'kernel-report',
  title,
  regex,
  severity: 'warning',
  isFromHost: true,
  explains: [...slowRequests, 'supervisor-report', 'service-failed', 'killed'],
  advice,
});

export const kernelMemoryPattern: LogPattern = defineKernelPattern(
  'out of memory',
  /oom[-_](?:kill|reaper)|out of memory|page allocation (?:failure|stall)/i,
  'Check whether etcd still runs, and how much memory its host, service or container has.',
);

export const kernelDiskPattern: LogPattern = defineKernelPattern(
  'disk or file system error',
  /(?:I\/O|-fs|BTRFS:?|critical \w+) error|filesystem read-only|forced readonly|Aborting journal|^XFS .{1,200}(?:shut(?:ting)? down|corruption)/i,
  "Check the disk of etcd's data directory, and whether its file system is still writable.",
);

export const kernelDenialPattern: LogPattern = defineKernelPattern(
  'denied by a security policy',
  /avc: +denied|apparmor="DENIED"|SELinux is preventing/,
  "Check the SELinux labels or the AppArmor profile for etcd's files and ports.",
);

/** These only select the title and advice. The kernel's report on etcd's process counts in any words. */
export const kernelPatterns: readonly LogPattern[] = [
  kernelMemoryPattern,
  kernelDiskPattern,
  kernelDenialPattern,
  defineKernelPattern(
    'etcd blocked in the kernel',
    /blocked for more than|soft lockup/,
    'The usual cause is a disk that does not respond, or a paused VM. Read the call trace after that line.',
  ),
  defineKernelPattern(
    'etcd crashed',
    /segfault at|\btraps: | sig=[1-9]/,
    "Check whether etcd runs again. If it keeps crashing, check its binary, its database and the host's memory.",
  ),
];

export const otherKernelKind: LogKind = defineKernelPattern(
  'kernel message about etcd',
  /^/,
  'Check whether etcd still runs, and read the kernel log around that line.',
);

export const supervisorKind: LogKind = {
  id: 'supervisor-report',
  title: 'etcd down or failing',
  severity: 'warning',
  isFromHost: true,
  explains: clientFailures,
  advice: 'Check whether etcd runs now. To find out why it last exited, run etcdoc diagnose logs on its host.',
};
