import { areMembersKnown } from '../model/sample/access.ts';
import { countToleratedFailures } from '../model/view/quorum.ts';
import type { ClusterView } from '../model/view/view.ts';

/** A second sample after this time tells an outage from an election. */
const outageIntervalSeconds = 5;
/** After this time, the alert has fired, and the exact length of the outage matters little. */
const outageWatchMs = 60_000;

/**
 * Returns a function that takes each view and returns the interval until the next sample. It is shorter at the start of
 * a possible outage, which could otherwise end before a sample proves it.
 */
export function createIntervalPicker(): (view: ClusterView, mono: number, configuredSeconds: number) => number {
  let wasPossible = false;
  let watchUntilMono = Number.NEGATIVE_INFINITY;
  return (view, mono, configuredSeconds) => {
    const isPossible = isOutagePossible(view);
    if (isPossible && !wasPossible) watchUntilMono = mono + outageWatchMs;
    wasPossible = isPossible;
    return mono < watchUntilMono ? Math.min(configuredSeconds, outageIntervalSeconds) : configuredSeconds;
  };
}

function isOutagePossible(view: ClusterView): boolean {
  const { quorum, members, findings } = view;
  const isAnyDown = members.some(({ access }) => access === 'down');
  // Without a member list, only frequent samples see the short runs of a crash loop.
  if (!areMembersKnown(view)) return isAnyDown || findings.some(({ check }) => check === 'no-leader');
  // The grace period of a restart assumes the configured interval.
  const isRestartPossible = isAnyDown && countToleratedFailures(view) >= 0;
  return quorum.state !== 'ok' && !isRestartPossible;
}
