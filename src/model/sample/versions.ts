import { rememberRecent } from '../basics/get-or-create.ts';
import type { ClusterSample, MemberSample } from './sample.ts';

/** A member's etcd version, from its Status or else its metrics page. */
export function versionOf(member: MemberSample): string | undefined {
  return member.status?.version || labelValue(member, 'etcd_server_version', 'server_version');
}

/** The different versions of the members that answered, lowest first. */
export function versionsOf(sample: ClusterSample): string[] {
  return [...new Set(sample.members.flatMap((member) => versionOf(member) ?? []))].sort(compareVersions);
}

/** The version that the members have agreed on, from any metrics page. */
export function clusterVersionOf(sample: ClusterSample): string | undefined {
  for (const member of sample.members) {
    const version = labelValue(member, 'etcd_cluster_version', 'cluster_version');
    if (version) return version;
  }
  return undefined;
}

/** For sorting versions such as 3.5.16 by their numbers; other texts are sorted as texts. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [numbersOf(a), numbersOf(b)];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? 0) - (right[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return a < b ? -1 : a > b ? 1 : 0;
}

/** How many minor releases lie between two versions; undefined when the major releases differ or one is no version. */
export function minorsApart(a: string, b: string): number | undefined {
  const [left, right] = [numbersOf(a), numbersOf(b)];
  if (left.length < 2 || right.length < 2 || left[0] !== right[0]) return undefined;
  return Math.abs((left[1] ?? 0) - (right[1] ?? 0));
}

/** "3.5" for "3.5.16"; a text that is no version is returned as it is. */
export const minorOf = (version: string): string => numbersOf(version).slice(0, 2).join('.') || version;

/** At each sample every member's version is compared with those of all advisories. */
const numbersOf = rememberRecent(
  (version: string): readonly number[] =>
    (/^v?(\d+(?:\.\d+)*)/.exec(version)?.[1] ?? '').split('.').filter(Boolean).map(Number),
  256,
);

function labelValue(member: MemberSample, family: string, label: string): string | undefined {
  const set = member.metrics?.set;
  const series = set?.shape.families.get(family) ?? [];
  return (series.find(({ index }) => (set?.values[index] ?? 0) > 0) ?? series[0])?.labels[label];
}
