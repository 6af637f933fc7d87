import { timings } from '../core/timings.ts';
import { hasResponded } from '../sample/access.ts';
import type { ClusterSample, MemberSample, MetricsSample } from '../sample/sample.ts';
import { getScrapeTime, hasRestartedBetween } from './process-start.ts';

/** `likely`: no metrics prove a restart, but the port was closed or the member was down as long as a reboot takes. */
type RestartEvidence = 'proven' | 'likely';

type Downtime = { readonly sinceMono: number; wasPortClosed: boolean };

/**
 * Returns a function that takes one member's samples in order and reports whether it has restarted since its last
 * response. A new connection proves nothing, because etcdoc reconnects after each timeout.
 */
export function createRestartDetector(): (sample: ClusterSample, member: MemberSample) => RestartEvidence | undefined {
  let lastPage: { readonly page: MetricsSample; readonly at: number } | undefined;
  let version: string | undefined;
  /** A restart that the version revealed shows up again in the next metrics page. */
  let isCounted = false;
  let downtime: Downtime | undefined;

  return (sample, member) => {
    if (!hasResponded(member)) {
      downtime ??= { sinceMono: sample.mono, wasPortClosed: false };
      downtime.wasPortClosed ||= member.statusError?.code === 'port-closed';
      return undefined;
    }
    const [lastDowntime, before, page] = [downtime, lastPage, member.metrics];
    const hasNewVersion = version !== undefined && (member.status?.version ?? version) !== version;
    const wasCounted = isCounted;
    downtime = undefined;
    version = member.status?.version ?? version;
    isCounted = page === undefined && (isCounted || hasNewVersion);
    if (page !== undefined) lastPage = { page, at: getScrapeTime(sample, page) };

    if (hasNewVersion) return 'proven';
    if (page && before)
      return !wasCounted && hasRestartedBetween(before.page.set, page.set, before.at) ? 'proven' : undefined;
    return inferRestart(lastDowntime, sample.mono, lastPage !== undefined);
  };
}

function inferRestart(downtime: Downtime | undefined, mono: number, hasMetrics: boolean): RestartEvidence | undefined {
  if (downtime === undefined) return undefined;
  const wasLong = mono - downtime.sinceMono >= timings.minRebootSeconds * 1000;
  return downtime.wasPortClosed || (wasLong && !hasMetrics) ? 'likely' : undefined;
}

/** Takes a member's samples in order. After a counter reset, it returns the previous page's sample number. */
type ResetDetector = (number: number, sample: ClusterSample, member: MemberSample) => number | undefined;

export function createResetDetector(): ResetDetector {
  let previous: { readonly number: number; readonly page: MetricsSample; readonly at: number } | undefined;
  return (number, sample, { metrics: page }) => {
    const before = previous;
    // A relayed page appears in several samples.
    if (page === undefined || (page.relay && page.mono === before?.page.mono)) return undefined;
    previous = { number, page, at: getScrapeTime(sample, page) };
    return before && hasRestartedBetween(before.page.set, page.set, before.at) ? before.number : undefined;
  };
}
