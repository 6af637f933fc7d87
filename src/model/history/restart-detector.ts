import { timings } from '../basics/timings.ts';
import { answered } from '../sample/access.ts';
import type { ClusterSample, MemberSample, MetricsSample } from '../sample/sample.ts';
import { readAt, restartedBetween } from './process-start.ts';

/** `likely`: the member has no metrics that could prove it, but its port was closed or it was gone as long as a reboot takes. */
type RestartEvidence = 'proven' | 'likely';

/**
 * Returns a function that takes one member's samples in order and reports whether it has restarted since its last
 * response. A new connection proves nothing, because etcdoc reconnects after each timeout.
 */
export function createRestartDetector(): (sample: ClusterSample, member: MemberSample) => RestartEvidence | undefined {
  let lastPage: { readonly page: MetricsSample; readonly at: number } | undefined;
  let version: string | undefined;
  /** A restart that the version revealed shows up again in the next metrics page. */
  let isCounted = false;
  let absence: { readonly sinceMono: number; wasPortClosed: boolean } | undefined;

  return (sample, member) => {
    if (!answered(member)) {
      absence ??= { sinceMono: sample.mono, wasPortClosed: false };
      absence.wasPortClosed ||= member.statusError?.code === 'port-closed';
      return undefined;
    }
    const [ended, before, page] = [absence, lastPage, member.metrics];
    const hasNewVersion = version !== undefined && (member.status?.version ?? version) !== version;
    const wasCounted = isCounted;
    absence = undefined;
    version = member.status?.version ?? version;
    isCounted = page === undefined && (isCounted || hasNewVersion);
    if (page !== undefined) lastPage = { page, at: readAt(sample, page) };

    if (hasNewVersion) return 'proven';
    if (page && before)
      return !wasCounted && restartedBetween(before.page.set, page.set, before.at) ? 'proven' : undefined;
    if (ended === undefined) return undefined;
    const wasLong = sample.mono - ended.sinceMono >= timings.minRebootSeconds * 1000;
    return ended.wasPortClosed || (wasLong && lastPage === undefined) ? 'likely' : undefined;
  };
}
