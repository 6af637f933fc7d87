import type { NextStartSample } from '../../model/sample/next-start.ts';
import type { NextStartQuery } from '../discovery/next-start.ts';
import { createCachedRead } from './cached-read.ts';
import type { SettingsInspector } from './inspect-settings.ts';
import type { MemberDisk } from './member-disk.ts';

const inspectEverySeconds = { usual: 60, drifting: 10 };

/** Reads the settings of the next start of a member, whether it runs or not. */
export function watchNextStart(hostRoot: string | undefined, id: string, getQuery: () => NextStartQuery) {
  let inspect: SettingsInspector | undefined;
  // Files that differ from the process are about to be corrected or applied.
  const getPeriod = (last: NextStartSample | undefined) =>
    last?.drift?.differences.length ? inspectEverySeconds.drifting : inspectEverySeconds.usual;
  return createCachedRead(getPeriod, async ({ members }) => {
    inspect ??= (await import('./inspect-settings.ts')).createSettingsInspector(hostRoot);
    return inspect(
      getQuery(),
      members.find((member) => member.id === id),
    );
  });
}

export const getDataDir = (disk: MemberDisk | undefined): string | undefined =>
  disk?.databaseDirectory?.replace(/(\/member)?\/snap$/, '');
