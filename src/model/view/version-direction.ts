import { lastRestart } from '../history/member-history.ts';
import type { Moment } from '../history/moment.ts';
import { compareVersions, minorsApart } from '../sample/versions.ts';
import type { ClusterView } from './view.ts';

/** Whether the members are being replaced by a newer or an older version. */
export type VersionDirection = 'upgrade' | 'downgrade';

/** From this release on, Status shows whether a downgrade is enabled, and members can only be downgraded when it is. */
const showsDowngrades = '3.6.0';

/** The version to which a downgrade is enabled, as any member reports it. */
export function downgradeTarget({ members }: Pick<ClusterView, 'members'>): string | undefined {
  return members.find(({ sample }) => sample.status?.downgradeTo !== undefined)?.sample.status?.downgradeTo;
}

/** What happens in a cluster of several versions; undefined when no member was seen changing its version and none reports a downgrade. */
export function versionDirectionOf(
  moment: Moment,
  view: Pick<ClusterView, 'members' | 'versions'>,
): VersionDirection | undefined {
  const { members, versions } = view;
  const target = downgradeTarget(view);
  if (target !== undefined && versions.some((version) => minorsApart(version, target) === 0)) return 'downgrade';
  const versionsOfLast = members
    .flatMap(({ id }) => lastRestart(moment, id) ?? [])
    .filter((restart) => restart.versions)
    .sort((a, b) => b.sampleNumber - a.sampleNumber)[0]?.versions;
  if (versionsOfLast) return compareVersions(...versionsOfLast) < 0 ? 'upgrade' : 'downgrade';
  const reportsNoDowngrade = members.some(
    ({ sample: { status } }) => status !== undefined && compareVersions(status.version, showsDowngrades) >= 0,
  );
  const minors = minorsApart(versions[0] ?? '', versions.at(-1) ?? '');
  return reportsNoDowngrade && minors !== 0 ? 'upgrade' : undefined;
}
