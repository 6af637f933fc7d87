import { hostname } from 'node:os';
import { windowFeed } from '../../loop/feed.ts';
import { type More, measure } from '../../loop/measure.ts';
import type { RulesOption } from '../../model/basics/rules-option.ts';
import type { ColorChoice } from '../../model/basics/screen-options.ts';
import { withUpgradeAdvice } from '../../model/maintenance/upgrade-advice.ts';
import { judgedWithinSeconds } from '../../model/metrics/evaluate-round-trip.ts';
import type { MonitorOptions } from '../../model/monitor.ts';
import { checksOff } from '../../model/rules/rule-sets.ts';
import { hasConnectedPeer } from '../../model/sample/access.ts';
import { type ExitCode, type FailOn, isTooSoon, judge } from '../../model/summary/verdict.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { briefText } from '../../report/brief-text.ts';
import { checkText, quickText } from '../../report/check-text.ts';
import { exitCodeFor } from '../../report/exit-code.ts';
import { json } from '../../report/json.ts';
import { noSampleJson, noSampleText } from '../../report/no-sample.ts';
import { coloured } from '../../report/report-colours.ts';
import type { ReportOrigin } from '../../report/report-origin.ts';
import { UsageError } from '../../text/errors.ts';
import { autoDiagnose } from '../options/auto-diagnose.ts';
import type { ConnectionFlags } from '../options/connection-flags.ts';
import type { ConnectionPlan } from '../options/connection-plan.ts';
import { connectionOf, readConnection } from '../options/read-connection.ts';
import { print, printError } from '../process/standard-output.ts';
import { version } from '../process/version.ts';
import type { createDrainQuestion, DrainFlags } from './can-drain.ts';
import { inColour } from './colour.ts';
import { openCheckProgress, openProgress } from './progress.ts';
import { quickLook } from './quick-look.ts';

export type CheckFlags = ConnectionFlags &
  DrainFlags & {
    readonly window: number;
    readonly quick?: boolean | undefined;
    readonly failOn: FailOn;
    readonly once?: boolean | undefined;
    readonly canDrain?: string | undefined;
    readonly rules: RulesOption;
    readonly verbose?: boolean | undefined;
    readonly brief?: boolean | undefined;
    readonly color: ColorChoice;
  };

type DrainQuestion = ReturnType<typeof createDrainQuestion>;

type Watch = More & { readonly watched: string };

/** A voter that still sees no leader when an election would be over is cut off. Whether a member is down on purpose, its node tells. */
const elections: Watch = {
  needed: (view) =>
    isTooSoon(view) ||
    isPeerProbePending(view) ||
    view.members.some(({ access, sample }) => access === 'down' && sample.nodePending),
  ms: 6000,
  everySeconds: 1,
  watched: 'an unconfirmed problem for a few seconds',
};

/** Only the peer port tells a frozen member from one that is connected to its peers and still starting. */
const isPeerProbePending = ({ members }: ClusterView): boolean =>
  members.some(
    ({ id, state, access, sample }) =>
      state.kind === 'hung' &&
      access === 'down' &&
      sample.peerPort === undefined &&
      sample.statusError?.code !== 'connect-timeout' &&
      hasConnectedPeer(
        members.map((one) => one.sample),
        id,
      ),
  );

/** Samples, a report, an exit code. */
export async function check(flags: CheckFlags): Promise<number> {
  try {
    return exitCodeFor(await measureAndReport(flags), flags);
  } catch (error) {
    if (flags.once !== true || error instanceof UsageError) throw error;
    printError(error);
    return 1;
  }
}

async function measureAndReport(flags: CheckFlags): Promise<ExitCode> {
  const { failOn, once, output } = flags;
  const ofDrain = flags.writeTest === true ? '--write-test' : flags.wait !== undefined && '--wait';
  if (ofDrain && (flags.canDrain === undefined || flags.replay !== undefined))
    throw new UsageError(ofDrain, 'it needs --can-drain on a live cluster', 'remove it');
  const { plan, thresholds } = await readConnection(flags);
  const question =
    flags.canDrain === undefined
      ? undefined
      : (await import('./can-drain.ts')).createDrainQuestion(flags.canDrain, flags, plan);
  const windowSeconds = flags.quick === true && flags.replay === undefined ? 0 : flags.window;
  const settings: MonitorOptions = {
    windowSeconds,
    thresholds,
    distribution: plan.distribution,
    reach: plan.reach,
    rules: flags.rules,
    // Rules must be evaluated at both samples, and near the end of a recording.
    rulesStepSeconds: Math.min(windowSeconds, 30),
  };
  const { view: measured, samples } = await (flags.replay === undefined
    ? measureLive(flags, plan, settings, question)
    : measureReplay(flags.replay, flags.at, settings));
  const from = originOf(plan, flags, samples);
  if (measured === undefined) {
    const nothing = { at: Date.now(), windowSeconds, from, once };
    await print(output === 'json' ? noSampleJson(nothing) : noSampleText(nothing));
    return judge(undefined, failOn).exitCode;
  }
  const { distribution, reach } = plan;
  const off = checksOff(thresholds, flags.rules);
  // Programs get everything, people who want it too.
  const brief = output === 'text' && flags.verbose !== true;
  const view = off.has('version-advisory') ? measured : withUpgradeAdvice(measured, { distribution, brief });
  const options = { failOn, once, from, distribution, reach, off, verbose: flags.verbose };
  if (question !== undefined) return question.answer(view, options);
  const text = flags.quick === true && flags.brief !== true ? quickText : isBrief(flags) ? briefText : checkText;
  const report = (output === 'json' ? json : text)(view, options);
  await print(output === 'text' && inColour(flags.color) ? coloured(report) : report);
  return judge(view, failOn).exitCode;
}

async function measureReplay(path: string, until: number | undefined, settings: MonitorOptions) {
  const progress = openProgress();
  progress.show('reading the recording ...');
  const { measureRecording } = await import('../../loop/measure-recording.ts');
  return measureRecording(path, { ...settings, until }).finally(progress.clear);
}

async function measureLive(
  flags: CheckFlags,
  plan: ConnectionPlan,
  settings: MonitorOptions,
  question?: DrainQuestion,
) {
  const { open, progress, ...enough } = samplesFor(flags, plan, question?.more ?? elections);
  let samples = 0;
  const view = await measure(open, {
    ...settings,
    ...enough,
    isFutile: (one) => isRefusedEverywhere(one) || question?.isUnknownMember(one) === true,
    taken: (count, watches) => {
      samples = count;
      progress?.taken(count, watches);
    },
  }).finally(progress?.end);
  return { view, samples };
}

/** Where the samples come from, how many are needed, and what shows the progress. */
function samplesFor({ window: windowSeconds, ...flags }: CheckFlags, plan: ConnectionPlan, more: Watch) {
  if (flags.quick === true) return { open: quickLook(plan), samples: 1, limitMs: undefined };
  const samples = windowSeconds < judgedWithinSeconds ? 2 : 3;
  const enrich = flags.canDrain === undefined ? autoDiagnose(Math.min(2000, plan.commandTimeoutMs / 2)) : undefined;
  return {
    open: windowFeed(connectionOf(plan), windowSeconds / (samples - 1), plan.commandTimeoutMs, enrich),
    progress: flags.wait !== undefined ? undefined : openCheckProgress(windowSeconds, more.watched, samples),
    samples,
    more,
    limitMs: windowSeconds * 1000 + plan.commandTimeoutMs,
  };
}

function originOf(plan: ConnectionPlan, { replay, rules }: CheckFlags, samples: number): ReportOrigin {
  const live = [
    plan.srv === undefined ? plan.endpoints : [`SRV records of ${plan.srv.domain.value}`],
    plan.metricsUrls,
  ];
  return {
    etcdoc: version,
    host: hostname(),
    asked: replay === undefined ? live.flat() : [replay],
    recorded: replay !== undefined,
    origin: replay === undefined && plan.srv === undefined ? plan.origin : undefined,
    samples,
    rules,
  };
}

/** A terminal gets the brief report by default, except with another rule set. */
const isBrief = ({ brief, verbose, rules }: CheckFlags): boolean =>
  brief === true || (process.stdout.isTTY === true && verbose !== true && rules === 'etcdoc');

/** Whether every endpoint refuses the connection or the TLS handshake. Waiting for the window would not change that. */
const isRefusedEverywhere = ({ members, endpoints }: ClusterView): boolean =>
  members.length === 0 &&
  endpoints.length > 0 &&
  endpoints.every(({ error }) => error.kind === 'tls' || error.code === 'port-closed');
