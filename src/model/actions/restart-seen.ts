import { restartedBetween, startedAt } from '../history/process-start.ts';
import type { MemberSample, MetricsSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';

/** A frozen member, or a network that loses packets, is silent for less than this; a host that reboots for longer. */
const rebootMs = 10_000;

/** Takes the looks at a member one after the other, each with its wall ms, and says whether its process has ended or started since the first one. */
export type RestartWatch = (member: MemberView, at: number) => boolean;

/**
 * The metrics page tells when the process started, and decides where there is one. Else the process has ended when nothing listened on its port, or when
 * it was silent for long. A new connection proves nothing: etcdoc opens one after each timeout. A start after `since` (wall ms) counts too.
 */
export function watchForRestart(since?: number): RestartWatch {
  let firstAt: number | undefined;
  let before: { readonly page: MetricsSample; readonly at: number } | undefined;
  let silentFrom: number | undefined;
  let wasAway = false;
  let wasSilentLong = false;
  let wasRefused = false;
  return ({ access, sample }, at) => {
    firstAt ??= at;
    if (access === 'down') {
      wasAway = true;
      silentFrom ??= at;
      wasRefused ||= nothingListens(sample);
      return false;
    }
    wasSilentLong ||= silentFrom !== undefined && at - silentFrom >= rebootMs;
    silentFrom = undefined;
    const page = sample.metrics;
    if (page === undefined) return wasRefused || (wasSilentLong && before === undefined);
    if (since !== undefined && startedAfter(page, since)) return true;
    if (!wasAway) before ??= { page, at };
    if (before !== undefined) return restartedBetween(before.page.set, page.set, before.at);
    return wasRefused || startedAfter(page, firstAt);
  };
}

const nothingListens = ({ statusError }: MemberSample): boolean => statusError?.code === 'port-closed';

/** By the clock here. */
function startedAfter({ set, clock }: MetricsSample, at: number): boolean {
  const started = startedAt(set);
  return started !== undefined && started - (clock?.offsetSeconds ?? 0) * 1000 > at;
}
