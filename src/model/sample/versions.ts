import { memoizeRecent } from '../../util/collections.ts';
import type { ClusterSample, MemberSample } from './sample.ts';

export function getMemberVersion(member: MemberSample): string | undefined {
  return member.status?.version || readLabel(member, 'etcd_server_version', 'server_version');
}

/** Returns the distinct versions of the members that responded, lowest first. */
export function listVersions(sample: ClusterSample): string[] {
  return [...new Set(sample.members.flatMap((member) => getMemberVersion(member) ?? []))].sort(compareVersions);
}

/** The version that the members have agreed on, from any metrics page. */
export function getClusterVersion(sample: ClusterSample): string | undefined {
  for (const member of sample.members) {
    const version = readLabel(member, 'etcd_cluster_version', 'cluster_version');
    if (version) return version;
  }
  return undefined;
}

/** Compares versions such as 3.5.16 numerically, and any other text lexically. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [parseVersion(a), parseVersion(b)];
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const difference = (left[i] ?? 0) - (right[i] ?? 0);
    if (difference !== 0) return difference;
  }
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Returns undefined if the major versions differ or either version is invalid. */
export function countMinorsApart(a: string, b: string): number | undefined {
  const [left, right] = [parseVersion(a), parseVersion(b)];
  if (left.length < 2 || right.length < 2 || left[0] !== right[0]) return undefined;
  return Math.abs((left[1] ?? 0) - (right[1] ?? 0));
}

/** Returns "3.5" for "3.5.16". An invalid version is returned unchanged. */
export const toMinorVersion = (version: string): string => parseVersion(version).slice(0, 2).join('.') || version;

/** Memoized, because each poll compares every member's version with all advisories. */
const parseVersion = memoizeRecent(
  (version: string): readonly number[] =>
    (/^v?(\d+(?:\.\d+)*)/.exec(version)?.[1] ?? '').split('.').filter(Boolean).map(Number),
  256,
);

function readLabel(member: MemberSample, family: string, label: string): string | undefined {
  const set = member.metrics?.set;
  const series = set?.shape.families.get(family) ?? [];
  return (series.find(({ index }) => (set?.values[index] ?? 0) > 0) ?? series[0])?.labels[label];
}
