import { countEpisodes, findEpisodeSeries } from '../../history/episodes/episode-series.ts';
import { formatRestartCount } from '../../history/episodes/episodes.ts';
import { findRecentExits } from '../../history/episodes/member-exits.ts';
import type { Moment } from '../../history/moment.ts';
import { type Check, sharedRemedies } from '../check.ts';

/** Unlike `member-down`, this finding lasts between the episodes, so the series raises one alert. */
export const repeatedFailureCheck: Check = {
  id: 'repeated-failure',
  title: 'repeated failures',
  alertText: 'the member keeps failing',
  alertRemedy: 'Run etcdoc check on the host of this member. Do not stop another voter.',
  runbook: 'member-down',
  outlastsFault: true,
  diagnostic: 'logs',
  states: ['too-few-voters'],
  inputs: "each member's restarts and interruptions; the restart count and previous logs of a local member",
  evaluateMember: ({ id, state }, { moment }) => {
    const isLooping = state.kind === 'crash-looping';
    const series = findEpisodeSeries(moment, id);
    if (!isLooping && series.length === 0) return undefined;
    return {
      severity: 'warning',
      text: isLooping ? describeRestarts(moment, id) : `dropped out ${countEpisodes(moment, series)}`,
      past: { text: isLooping ? 'kept restarting' : `dropped out ${countEpisodes(moment, series)}` },
      remedy: sharedRemedies['member-down'],
      source: 'the same member failed again within minutes',
    };
  },
  formatCleared: () => 'has stopped failing',
};

function describeRestarts(moment: Moment, id: string): string {
  const { restarts } = findRecentExits(moment, id);
  return `keeps restarting${restarts > 1 ? ` (${formatRestartCount(restarts)} restarts)` : ''}`;
}
