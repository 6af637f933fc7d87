import { formatDuration } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { timings } from '../basics/timings.ts';
import type { SampleError } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext, PossibleCause } from './cause-row.ts';
import { unlistedPlace } from './logged-exit.ts';

/** A start that takes too long looks like a frozen process. Its last log line shows what it waits for. */
export function withUnfinishedStart(
  { moment, view, commands }: CauseContext,
  members: readonly MemberView[],
  cause: PossibleCause,
): PossibleCause {
  const isSilent = (error: SampleError | undefined) => error?.kind === 'timeout';
  for (const { memberId, at, lastLine, title = lastLine, advice } of moment.sample.diagnostics?.starts ?? []) {
    const member = members.find(({ id }) => id === memberId);
    const isUnlisted = view.clusterId === undefined && view.endpoints.some(({ error }) => isSilent(error));
    const seconds = (moment.at - at) / 1000;
    if (seconds < timings.startSeconds || !(isUnlisted || isSilent(member?.sample.statusError))) continue;
    const place = member ?? unlistedPlace;
    const brief = `${member?.label ?? 'The local etcd'} has not finished starting`;
    return {
      ...cause,
      confidence: 'high',
      headline: `${brief}: ${title}.`,
      brief,
      evidence: [`it started ${formatDuration(seconds)} ago, and its log ends with: ${lastLine}`],
      against: undefined,
      steps: [
        advice,
        onHost(place, 'ps -o pid,stat,wchan:24,cmd -C etcd', 'T is stopped, D is waiting for the disk'),
        commands.logs(place),
      ],
    };
  }
  return cause;
}
