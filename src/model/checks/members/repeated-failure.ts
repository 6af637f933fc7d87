import { formatDuration, formatTimes, plural } from '../../../util/format.ts';
import { type DropoutSeries, findDropouts } from '../../history/dropouts.ts';
import { findLoopInLog, findRecentExits } from '../../history/member-exits.ts';
import type { Moment } from '../../history/moment.ts';
import { type Check, sharedRemedies } from '../check.ts';

/** Unlike `member-down`, this finding lasts between the episodes, so the series raises one alert. */
export const repeatedFailureCheck: Check = {
  id: 'repeated-failure',
  title: 'repeated failures',
  runbook: 'member-down',
  diagnostic: 'logs',
  inputs: "each member's restarts and interruptions; the restart count and previous logs of a local member",
  evaluateMember: ({ id, state }, { moment }) => {
    const dropouts = state.kind === 'crash-looping' ? undefined : findDropouts(moment, id);
    if (state.kind !== 'crash-looping' && dropouts === undefined) return undefined;
    return {
      severity: 'warning',
      text: dropouts ? `dropped out ${countDropouts(moment, dropouts)}` : describeRestarts(moment, id),
      remedy: sharedRemedies['member-down'],
      source: 'the same member failed again within minutes',
    };
  },
  formatCleared: () => 'has stopped failing',
};

/** "3 times in 2m10s". */
export const countDropouts = ({ at }: Moment, { dropouts }: DropoutSeries): string =>
  `${formatTimes(dropouts.length)} in ${formatDuration((at - (dropouts[0]?.at ?? at)) / 1000)}`;

function describeRestarts(moment: Moment, id: string): string {
  const restarts = findLoopInLog(moment, id)?.restarts ?? findRecentExits(moment, id).observed.length;
  return `keeps restarting${restarts > 1 ? ` (${plural(restarts, '# restart')})` : ''}`;
}
