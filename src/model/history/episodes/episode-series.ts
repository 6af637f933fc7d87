import { formatDuration, formatTimes } from '../../../util/format.ts';
import { clamp } from '../../../util/math.ts';
import { timings } from '../../core/timings.ts';
import type { Moment } from '../moment.ts';
import { crashLoopExits } from './crash-loop.ts';
import { type Episode, getEpisodeSeconds, getSecondsSinceRestart, isLasting, listEpisodes } from './episodes.ts';

/** Episodes further apart than this are separate problems. */
const maxPauseSeconds = 300;
const minWaitSeconds = 60;

/**
 * Returns a member's latest episodes if they are of one kind and another is expected, or else an empty list. The last
 * one can be ongoing, unless it is much longer than the others. `findRecentExits` covers restarts.
 */
export function findEpisodeSeries(moment: Moment, id: string): readonly Episode[] {
  const series = listSimilarEpisodes(moment, id);
  const [before, last] = series.slice(-2);
  if (before === undefined || last === undefined) return [];
  // Two restarts in a row are normal, so episodes that look like restarts get the limit of a crash loop.
  if ((before.outcome !== 'same-process' || last.kind === 'port-closed') && series.length < crashLoopExits) return [];
  if (last.end === undefined) {
    const longestSeconds = Math.max(...series.slice(0, -1).map((episode) => getEpisodeSeconds(episode, moment.at)));
    return getEpisodeSeconds(last, moment.at) > Math.max(minWaitSeconds, 3 * longestSeconds) ? [] : series;
  }
  const waitSeconds = clamp((2.5 * (last.start.at - before.start.at)) / 1000, minWaitSeconds, maxPauseSeconds);
  return moment.at - last.end.at < waitSeconds * 1000 ? series : [];
}

/** "3 times in 2m10s". */
export const countEpisodes = ({ at }: Moment, series: readonly Episode[]): string =>
  `${formatTimes(series.length)} in ${formatDuration((at - (series[0]?.start.at ?? at)) / 1000)}`;

function listSimilarEpisodes(moment: Moment, id: string): readonly Episode[] {
  let series: Episode[] = [];
  for (const episode of listEpisodes(moment, id)) {
    if (!isUnexplained(moment, id, episode)) continue;
    const previous = series.at(-1);
    const pauseSeconds = (episode.start.at - (previous?.end?.at ?? 0)) / 1000;
    if (previous?.kind !== episode.kind || pauseSeconds > maxPauseSeconds) series = [];
    series.push(episode);
  }
  return series;
}

/** Leaves out what a busy host or disk, a maintenance, etcdoc's own network or a restart accounts for. */
function isUnexplained(moment: Moment, id: string, episode: Episode): boolean {
  const { kind, start, end = moment, wasPlanned, wasOutOfSight } = episode;
  if (kind === 'hung' || wasPlanned || wasOutOfSight) return false;
  if (!isLasting(episode, moment.at) || end.sampleNumber - start.sampleNumber < 2) return false;
  // A member is also isolated while the other hosts reboot.
  const ids = kind === 'isolated' ? moment.sample.members.map((member) => member.id) : [id];
  return ids.every((one) => getSecondsSinceRestart(moment, one) > (moment.at - start.at) / 1000 + timings.startSeconds);
}
