import type { ClusterView } from '../../model/view/view.ts';
import { formatBytes, formatDuration } from '../../util/format.ts';
import type { Host } from '../host.ts';
import type { Span } from '../pane.ts';
import { span } from '../widgets/row.ts';

/** Session state that the view does not contain. */
export type FrameFacts = {
  readonly mode: 'live' | 'replay';
  readonly paused: boolean;
  /** The time of the newest sample (epoch ms). */
  readonly newestAt: number;
  /** Wall-clock time in ms. In a replay, this is the recording's time. */
  readonly now: number;
  readonly intervalSeconds: number;
  readonly recordingBytes?: number | undefined;
  readonly replay?: Host['replay'];
};

/** Returns "1m32s AGO" or "PAUSED", or undefined if the screen is not paused. */
function formatPauseLabel(view: ClusterView, { paused, newestAt }: FrameFacts): string | undefined {
  if (!paused) return undefined;
  const behind = Math.round((newestAt - view.at) / 1000);
  return behind > 0 ? `${formatDuration(behind)} AGO` : 'PAUSED';
}

/** Whether the screen shows the present, and the time of its sample. */
export type FreshnessProps = {
  readonly pauseLabel: string | undefined;
  readonly isLive: boolean;
  /** `live`, `replay` or `no response for 14s`, after the size of a recording in progress. */
  readonly state: readonly Span[];
  readonly at: number;
};

export function selectFreshness(view: ClusterView, facts: FrameFacts): FreshnessProps {
  const recording =
    facts.recordingBytes === undefined ? [] : [span(`recording ${formatBytes(facts.recordingBytes)}  `, 'accent')];
  return {
    pauseLabel: formatPauseLabel(view, facts),
    isLive: facts.mode === 'live' && !isStale(view, facts),
    state: [...recording, drawLiveState(view, facts)],
    at: view.at,
  };
}

function drawLiveState(view: ClusterView, facts: FrameFacts): Span {
  if (facts.mode === 'replay') return span(formatReplayState(facts.replay), 'accent');
  if (!isStale(view, facts)) return span('live', 'ok');
  if (view.isEtcdAbsent) return span('waiting', 'dim');
  // No member has ever responded, so the length of the outage is unknown.
  if (view.members.length === 0) return span('no response', 'critical');
  const seconds = Math.max(0, (facts.now - (view.freshness.completeAt ?? view.at)) / 1000);
  return span(`no response for ${formatDuration(Math.round(seconds))}`, 'critical');
}

function formatReplayState(replay: FrameFacts['replay']): string {
  if (replay?.ended) return 'replay ended';
  if (replay?.seek) return `loading history ${Math.floor(100 * replay.seek.fraction)}%`;
  if (replay?.speed === 0) return 'replay paused';
  return replay === undefined || replay.speed === 1 ? 'replay' : `replay x${formatSpeed(replay.speed)}`;
}

export function formatSpeed(speed: number): string {
  return Number.isFinite(speed) ? `${speed}` : 'max';
}

/** True if no member responded, or no sample arrived for three intervals, as when the sampling loop is stuck. */
export const isStale = (view: ClusterView, facts: FrameFacts): boolean => getMsUntilStale(view, facts) < 0;

/** Negative once the view is stale. */
export function getMsUntilStale(view: ClusterView, { mode, now, intervalSeconds, paused }: FrameFacts): number {
  if (view.freshness.state === 'stale') return Number.NEGATIVE_INFINITY;
  if (mode !== 'live' || paused) return Number.POSITIVE_INFINITY;
  return view.at + 3000 * Math.max(intervalSeconds, view.intervalSeconds) - now;
}
