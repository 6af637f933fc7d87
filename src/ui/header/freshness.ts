import { formatBytes, formatDuration } from '../../model/basics/format.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { Host } from '../host.ts';
import type { Span } from '../pane.ts';
import { span } from '../widgets/row.ts';

/** What the program knows about the view on screen and the view itself does not. */
export type FrameFacts = {
  readonly mode: 'live' | 'replay';
  readonly paused: boolean;
  /** Wall ms of the newest sample held. */
  readonly newestAt: number;
  /** Wall ms now; of the recording in a replay. */
  readonly now: number;
  readonly intervalSeconds: number;
  readonly recordingBytes?: number | undefined;
  readonly replay?: Host['replay'];
};

/** " 1m32s AGO " while an earlier moment is on the screen; undefined for the present. */
function pastWord(view: ClusterView, { paused, newestAt }: FrameFacts): string | undefined {
  if (!paused) return undefined;
  const behind = Math.round((newestAt - view.at) / 1000);
  return behind > 0 ? `${formatDuration(behind)} AGO` : 'PAUSED';
}

/** Whether the screen shows the present, and the time of its sample. */
export type Freshness = {
  readonly past: string | undefined;
  readonly isLive: boolean;
  /** `live`, `replay` or `no response for 14s`, after the size of a recording in progress. */
  readonly state: readonly Span[];
  readonly at: number;
};

export function selectFreshness(view: ClusterView, facts: FrameFacts): Freshness {
  const recording =
    facts.recordingBytes === undefined ? [] : [span(`recording ${formatBytes(facts.recordingBytes)}  `, 'accent')];
  return {
    past: pastWord(view, facts),
    isLive: facts.mode === 'live' && !isStale(view, facts),
    state: [...recording, stateOf(view, facts)],
    at: view.at,
  };
}

function stateOf(view: ClusterView, facts: FrameFacts): Span {
  if (facts.mode === 'replay') return span(replayWord(facts.replay), 'accent');
  if (!isStale(view, facts)) return span('live', 'ok');
  // Nobody has ever answered: for how long that was so before is not known.
  if (view.members.length === 0) return span('no response', 'critical');
  const seconds = Math.max(0, (facts.now - (view.freshness.completeAt ?? view.at)) / 1000);
  return span(`no response for ${formatDuration(Math.round(seconds))}`, 'critical');
}

/** What a recording shows is never the present. */
function replayWord(replay: FrameFacts['replay']): string {
  if (replay?.ended) return 'replay ended';
  if (replay?.seek) return `loading history ${Math.floor(100 * replay.seek.share)}%`;
  if (replay?.speed === 0) return 'replay paused';
  return replay === undefined || replay.speed === 1 ? 'replay' : `replay x${speedText(replay.speed)}`;
}

/** A pace for people; the fastest has no number. */
export function speedText(speed: number): string {
  return Number.isFinite(speed) ? `${speed}` : 'max';
}

/** No sample for more than three intervals, or samples in which nobody answered. The loop that brings samples may itself be stuck. */
export const isStale = (view: ClusterView, facts: FrameFacts): boolean => msUntilStale(view, facts) < 0;

/** How long the view stays fresh without another sample. It is negative once the view is stale. */
export function msUntilStale(view: ClusterView, { mode, now, intervalSeconds, paused }: FrameFacts): number {
  if (view.freshness.state === 'stale') return Number.NEGATIVE_INFINITY;
  if (mode !== 'live' || paused) return Number.POSITIVE_INFINITY;
  return view.at + 3000 * Math.max(intervalSeconds, view.intervalSeconds) - now;
}
