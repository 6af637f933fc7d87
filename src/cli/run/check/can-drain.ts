import { createMemberClients } from '../../../etcd/transport/member-clients.ts';
import type { SamplingExtension } from '../../../loop/measure.ts';
import { timings } from '../../../model/core/timings.ts';
import {
  assessDrains,
  type DrainAssessment,
  getDrainExitCode,
  selectDrainsByName,
  sortWorstFirst,
} from '../../../model/maintenance/can-drain.ts';
import { isRecentlyStarted, reportsUptime } from '../../../model/maintenance/voter-problems.ts';
import { isOnThisHost } from '../../../model/sample/access.ts';
import type { ExitCode } from '../../../model/summary/verdict.ts';
import { isUnavailable } from '../../../model/view/members/member-state.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import { shortenNamesInResult } from '../../../model/view/short-names.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import {
  formatDrainAnswers,
  formatDrainProgress,
  formatLeaderWait,
  formatNoMember,
} from '../../../report/can-drain-text.ts';
import { buildCheckReport, formatCheckJson, toGateJson } from '../../../report/check-json.ts';
import { adjustExitCode, type ReportOptions } from '../../../report/report-options.ts';
import { formatJson, redactUrls } from '../../../text/clean.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { applyProbe, listRemainingMembers, probeWrites, type WriteProbe } from '../../../tools/actions/write-probe.ts';
import { formatDuration, joinLabelsWithCommas } from '../../../util/format.ts';
import { formatClock } from '../../../util/time.ts';
import type { ConnectionPlan } from '../../options/connection-plan.ts';
import { createConnector } from '../../options/read-connection.ts';
import { print } from '../../process/standard-output.ts';

export type DrainFlags = {
  /** Seconds. */
  readonly wait?: number | undefined;
  readonly writeTest?: boolean | undefined;
  readonly output: 'text' | 'json';
};

type RunningProbe = { result?: WriteProbe };

const repeatProgressMs = 30_000;

/** `check --can-drain`: decides how long to keep sampling, and prints the answer. `true` names the local member. */
export function createDrainCheck(name: string | true, flags: DrainFlags, plan: ConnectionPlan) {
  const { wait, writeTest, output } = flags;
  const isAll = name === 'all';
  function assess(view: ClusterView): DrainAssessment[] {
    const drains = assessDrains(view, plan.distribution, plan.connection);
    if (name !== true) return selectDrainsByName(drains, name);
    const [local, ...others] = view.members.filter(({ sample }) => isOnThisHost(sample));
    return others.length > 0 ? [] : drains.filter(({ memberId }) => memberId === local?.id);
  }
  const startedAt = performance.now();
  const waitEndsAt = startedAt + (wait ?? 0) * 1000;
  let firstAt: number | undefined;
  let lastReason: string | undefined;
  let printedAt = 0;
  let probe: RunningProbe | undefined;
  let lastResult: WriteProbe | undefined;
  let probeEndedAt = 0;
  let probeCount = 0;
  let hasNamedLeader = false;

  /** With `--write-test`, only the first sample after a probe can give a yes. */
  const refine: SamplingExtension['refine'] = (view, sampleNow) => {
    const result = view.at >= probeEndedAt ? probe?.result : undefined;
    if (result !== undefined) {
      probe = undefined;
      lastResult = result;
      return applyProbe(view, result);
    }
    // The leader gets no yes until it has been moved, so repeating the probe would only add writes.
    if (lastResult !== undefined && !isAll && assess(view).every(({ leader }) => leader))
      return applyProbe(view, lastResult);
    // Earlier failures stay visible, as the reason for the answer.
    const unproven = applyProbe(view, new Map([...(lastResult ?? [])].filter(([, result]) => result !== 'stored')));
    const needsOnlyProbe = assess(applyProbe(view, new Map())).some(
      ({ blockers }) => blockers.length === 1 && blockers[0]?.id === 'write-evidence',
    );
    if (probe === undefined && needsOnlyProbe) {
      const running: RunningProbe = {};
      probe = running;
      probeCount += 1;
      const leavingId = isAll ? undefined : assess(view)[0]?.memberId;
      void runProbe(view, plan, leavingId).then((outcome) => {
        running.result = outcome;
        probeEndedAt = Date.now();
        sampleNow();
      });
    }
    return unproven;
  };

  /** Without `--wait`, sampling goes on only while it can give a firmer answer. */
  function canLearnMore(view: ClusterView): boolean {
    firstAt ??= view.at;
    const drains = assess(view);
    const lacksUptime = view.members.some(
      (member) => isVoter(member) && !isUnavailable(member) && !reportsUptime(member) && isRecentlyStarted(member),
    );
    if (lacksUptime && drains.some(({ answer }) => answer === 'wait')) return true;
    if (drains.some(({ blockers }) => blockers[0]?.id === 'round-trips')) return true;
    const isEarly = view.at - firstAt < timings.idleClusterSeconds * 1000 || (probe !== undefined && probeCount === 1);
    // The next reads show whether a late one was chance or a fault.
    const hasLateRead = view.members.some(({ reads }) => reads === 'late');
    return (
      isEarly &&
      drains.some(
        ({ answer, isTransient }) => (answer === 'unknown' && isTransient) || (answer === 'wait' && hasLateRead),
      )
    );
  }

  /** Prints each new reason on stderr, and repeats it with the current figures. */
  function shouldKeepWaiting(view: ClusterView): boolean {
    const drains = assess(view);
    // Waiting does not help if no member has that name.
    if (view.members.length > 0 && getDrainExitCode(drains, isAll) === 0) return false;
    if (probe !== undefined) return probeCount === 1 || performance.now() < waitEndsAt;
    if (performance.now() >= waitEndsAt) return false;
    const blocked = sortWorstFirst(drains).filter((drain) => getDrainExitCode([drain], isAll) !== 0);
    const drain = shortenNamesInResult(blocked.find(({ answer }) => answer !== 'unknown') ?? blocked[0], view);
    // The text of an unknown has no countdown, so it changes only if the reason does.
    const detail = drain?.answer === 'unknown' ? drain.brief : drain?.blockers[0]?.id;
    const reason = `${drain?.answer} ${detail}`;
    const text = drain === undefined ? formatNoMember(view) : formatDrainProgress(drain);
    if (reason !== lastReason || performance.now() - printedAt > repeatProgressMs) {
      process.stderr.write(`${formatClock(view.at)} ${redactUrls(text)}`);
      printedAt = performance.now();
    }
    lastReason = reason;
    if (!isAll && drain?.leader && view.quorum.voters > 1 && !hasNamedLeader) {
      hasNamedLeader = true;
      process.stderr.write(formatLeaderWait(drain));
    }
    return true;
  }

  function printExpiry(): void {
    if (wait === undefined) return;
    const elapsed = formatDuration(Math.round((performance.now() - startedAt) / 1000));
    process.stderr.write(
      `${formatClock(Date.now())} the wait ended after ${elapsed}: --wait ${formatDuration(wait)} has expired\n`,
    );
  }

  return {
    extension: {
      isNeeded: wait === undefined ? canLearnMore : shouldKeepWaiting,
      refine: writeTest ? refine : undefined,
      maxMs: ((wait ?? timings.minVoterUptimeSeconds) + (wait === undefined || writeTest ? 10 : 0)) * 1000,
      isRequested: wait !== undefined,
      intervalSeconds: 2,
      label: 'the members until there is enough data',
    } satisfies SamplingExtension & { label: string },

    /** Whether the name matches nothing, so that measuring is pointless. The local member can appear later. */
    isUnknownMember: (view: ClusterView): boolean =>
      name !== true &&
      view.clusterId !== undefined &&
      !view.members.some(({ sample }) => sample.nodePending) &&
      assess(view).length === 0,
    async printAnswer(view: ClusterView, options: ReportOptions): Promise<ExitCode> {
      const drains = assess(view);
      if (view.members.length === 0 || (drains.length === 0 && view.fallbackReason !== undefined)) {
        printExpiry();
        await print(output === 'json' ? formatCheckJson(view, options) : formatNoMember(view));
        return 3;
      }
      if (drains.length === 0) {
        const problem =
          name === true ? 'etcdoc sees no single member on this host, so name one' : `unknown member ${name}`;
        throw new UsageError('--can-drain', `${problem}; the members are ${joinLabelsWithCommas(view.members)}`);
      }
      if (getDrainExitCode(drains, isAll) !== 0) printExpiry();
      const exitCode = adjustExitCode(getDrainExitCode(drains, isAll), options);
      const report = { ...buildCheckReport(view, options), exitCode, maintenance: drains.map(toGateJson) };
      await print(
        redactUrls(
          output === 'json'
            ? formatJson(report, 2)
            : formatDrainAnswers(shortenNamesInResult(drains, view), isAll, options.verbose),
        ),
      );
      return exitCode;
    },
  };
}

async function runProbe(view: ClusterView, plan: ConnectionPlan, leavingId: string | undefined): Promise<WriteProbe> {
  try {
    const clients = createMemberClients(view, await createConnector(plan)());
    const context = { ...clients, deadlineMs: plan.commandTimeoutMs };
    return await probeWrites(listRemainingMembers(view, leavingId), context).finally(clients.close);
  } catch (error) {
    return new Map(view.members.map(({ id }) => [id, { error: errorMessage(error) }]));
  }
}
