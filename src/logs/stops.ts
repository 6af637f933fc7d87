import { formatExitAdvice } from '../model/commands/exit-advice.ts';
import { formatLogAdvice } from '../model/commands/log-advice.ts';
import { formatDuration } from '../util/format.ts';
import type { MemberEvidence } from './evidence.ts';
import { exitKinds } from './exits.ts';

/** The kubelet replaces a pod sandbox, or gives up on a probe, within this time of a start. */
const maxShortRunMs = 10 * 60_000;

/** Continues "the log ends with etcd stopped". Empty unless all members in `down` were stopped by the same signal. */
export function describeStop(down: readonly MemberEvidence[]): string {
  const [signal, ...others] = new Set(down.map(getSignal));
  if (signal === undefined || others.length > 0) return '';
  const [only] = down.length === 1 ? down : [];
  const servedMs = only && measureLastRun(only);
  return ` by ${signal}${servedMs === undefined ? '' : `, ${formatDuration(servedMs / 1000)} after it began to serve`}`;
}

export function adviseOnStop(down: readonly MemberEvidence[]): string | undefined {
  const stopped = down.filter(({ finalExit }) => finalExit?.kind === exitKinds.stopped);
  if (stopped.length === 0) return undefined;
  if (stopped.every((member) => getSignal(member) === 'SIGINT'))
    return 'stopped: SIGINT usually comes from Ctrl-C in the terminal that runs etcd. Start it again.';
  const isEarly = stopped.some((member) => (measureLastRun(member) ?? maxShortRunMs) < maxShortRunMs);
  if (!isEarly)
    return `stopped: ${formatLogAdvice(exitKinds.stopped.advice)} If this was not planned, see the journal of its host.`;
  return `stopped: Another program stopped etcd soon after its start. If this was not planned and etcd runs in a pod, check the kubelet. ${formatExitAdvice('stopped-by-kubelet')}`;
}

function getSignal({ finalExit }: MemberEvidence): string | undefined {
  if (finalExit?.kind !== exitKinds.stopped) return undefined;
  return finalExit.reports.find(({ signal }) => signal !== undefined)?.signal;
}

/** How long the member served clients before its last exit. */
function measureLastRun({ finalExit, servingAt, unfinishedStart }: MemberEvidence): number | undefined {
  const { at = 0 } = finalExit ?? {};
  return servingAt > 0 && at >= servingAt && unfinishedStart === undefined ? at - servingAt : undefined;
}
