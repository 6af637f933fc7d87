import type { LogAdviceId } from '../../model/commands/log-advice.ts';
import { clientFailures, type LogKind, type LogPattern, slowRequests } from './log-pattern.ts';

const defineKernelPattern = (title: string, regex: RegExp, advice: LogAdviceId): LogPattern => ({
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
  'kernel-memory',
);

export const kernelDiskPattern: LogPattern = defineKernelPattern(
  'disk or file system error',
  /(?:I\/O|-fs|BTRFS:?|critical \w+) error|filesystem read-only|forced readonly|Aborting journal|^XFS .{1,200}(?:shut(?:ting)? down|corruption)/i,
  'kernel-disk',
);

export const kernelDenialPattern: LogPattern = defineKernelPattern(
  'denied by a security policy',
  /avc: +denied|apparmor="DENIED"|SELinux is preventing/,
  'kernel-denial',
);

/** These only select the title and advice. The kernel's report on etcd's process counts in any words. */
export const kernelPatterns: readonly LogPattern[] = [
  kernelMemoryPattern,
  kernelDiskPattern,
  kernelDenialPattern,
  defineKernelPattern('etcd blocked in the kernel', /blocked for more than|soft lockup/, 'kernel-hung-task'),
  defineKernelPattern('etcd crashed', /segfault at|\btraps: | sig=[1-9]/, 'kernel-crash'),
];

export const otherKernelKind: LogKind = defineKernelPattern('kernel message about etcd', /^/, 'kernel-other');

export const supervisorKind: LogKind = {
  id: 'supervisor-report',
  title: 'etcd down or failing',
  severity: 'warning',
  isFromHost: true,
  explains: clientFailures,
  advice: 'supervisor-report',
};
