import { findLastRestart } from '../history/episodes/episodes.ts';
import type { Moment } from '../history/moment.ts';
import { compareVersions, countMinorsApart } from '../sample/versions.ts';
import type { ClusterView } from './view.ts';

export type VersionDirection = 'upgrade' | 'downgrade';

/** From this release on, a downgrade must be enabled first, and Status reports that. */
const minDowngradeInfoVersion = '3.6.0';

/** The target version of an enabled downgrade, if any member reports one. */
export function findDowngradeTarget({ members }: Pick<ClusterView, 'members'>): string | undefined {
  return members.find(({ sample }) => sample.status?.downgradeTo !== undefined)?.sample.status?.downgradeTo;
}

/** Infers the direction from downgrade info or the last observed version change. Undefined if neither shows it. */
export function inferVersionDirection(
  moment: Moment,
  view: Pick<ClusterView, 'members' | 'versions'>,
): VersionDirection | undefined {
  const { members, versions } = view;
  const target = findDowngradeTarget(view);
  if (target !== undefined && versions.some((version) => countMinorsApart(version, target) === 0)) return 'downgrade';
  const lastChange = members
    .flatMap(({ id }) => findLastRestart(moment, id) ?? [])
    .filter((restart) => restart.versions)
    .sort((a, b) => b.sampleNumber - a.sampleNumber)[0]?.versions;
  if (lastChange) return compareVersions(...lastChange) < 0 ? 'upgrade' : 'downgrade';
  const reportsNoDowngrade = members.some(
    ({ sample: { status } }) => status !== undefined && compareVersions(status.version, minDowngradeInfoVersion) >= 0,
  );
  const minors = countMinorsApart(versions[0] ?? '', versions.at(-1) ?? '');
  return reportsNoDowngrade && minors !== 0 ? 'upgrade' : undefined;
}
