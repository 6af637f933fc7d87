import { hostname } from 'node:os';
import { createWindowFeed, type OpenEnricher } from '../../../loop/feed.ts';
import { type SampledView, type SamplingExtension, sampleFeed } from '../../../loop/measure.ts';
import { type ColorChoice, defaultCheckSeconds, type RulesOption } from '../../../model/core/option-values.ts';
import { isVerdictPending } from '../../../model/history/witness-tracker.ts';
import { addUpgradeAdvice } from '../../../model/maintenance/upgrade-advice.ts';
import { rttAssessmentSeconds } from '../../../model/metrics/evaluate-round-trip.ts';
import type { MonitorOptions } from '../../../model/monitor.ts';
import { listDisabledChecks } from '../../../model/rules/rule-sets.ts';
import { hasConnectedPeer } from '../../../model/sample/peer-link-state.ts';
import { getBadge } from '../../../model/summary/states.ts';
import {
  assessCluster,
  type ExitCode,
  type FailOn,
  lacksSecondPage,
  needsMoreSamples,
} from '../../../model/summary/verdict.ts';
import { blankView, type ClusterView, type MemberView } from '../../../model/view/view.ts';
import { formatCheckJson } from '../../../report/check-json.ts';
import {
  formatBriefReport,
  formatCheckReport,
  formatMemberListReport,
  formatPipeReport,
  formatTerminalReport,
} from '../../../report/check-text.ts';
import { colorizeReport } from '../../../report/colorize.ts';
import { formatNoSample, formatNoSampleJson } from '../../../report/no-sample.ts';
import {
  adjustExitCode,
  type ReportOptions,
  type ReportOrigin,
  type ViewFormatter,
} from '../../../report/report-options.ts';
import { UsageError } from '../../../text/errors.ts';
import type { ConnectionPlan } from '../../options/connection-plan.ts';
import { autoDiagnose, createConnector, readConnection } from '../../options/read-connection.ts';
import { type FlagValues, readIgnoredReasons } from '../../options/read-settings.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import { print, printError } from '../../process/standard-output.ts';
import { version } from '../../process/version.ts';
import { shouldUseColor } from '../color.ts';
import { openCheckProgress, openProgress } from '../progress.ts';
import { createQuickFeed } from '../quick-feed.ts';
import type { DrainFlags } from './can-drain.ts';
import type { UpgradeFlags } from './upgrade-to.ts';

export type CheckFlags = ConnectionFlags &
  DrainFlags &
  FlagValues<'ignore'> &
  UpgradeFlags & {
    readonly window: number;
    /** Set by an alias such as `member list`. It is not a flag. */
    readonly listsMembers?: boolean | undefined;
    readonly quick?: boolean | undefined;
    readonly failOn: FailOn;
    readonly once?: boolean | undefined;
    /** `true` stands for the member on this host. */
    readonly canDrain?: string | true | undefined;
    readonly upgradeTo?: string | undefined;
    readonly rules: RulesOption;
    readonly verbose?: boolean | undefined;
    readonly brief?: boolean | undefined;
    readonly color: ColorChoice;
  };

export type CheckSetup = {
  readonly flags: CheckFlags;
  readonly plan: ConnectionPlan;
  readonly settings: MonitorOptions;
};
type Reporter = (view: ClusterView, options: ReportOptions) => Promise<ExitCode>;

type SamplingPolicy = {
  /** `label` describes the extension in the progress line. */
  readonly extension: SamplingExtension & { readonly label: string };
  readonly enrich?: OpenEnricher;
  readonly isUnknownMember?: (view: ClusterView) => boolean;
};

export async function runCheckCommand(flags: CheckFlags): Promise<number> {
  try {
    return adjustExitCode(await dispatch(await createContext(flags)), flags);
  } catch (error) {
    if (flags.once !== true || error instanceof UsageError) throw error;
    printError(error);
    return 1;
  }
}

/** The settings of a `check` without options. */
export const createDefaultCheck = (flags: ConnectionFlags): Promise<CheckSetup> =>
  createContext({
    ...flags,
    window: defaultCheckSeconds,
    failOn: 'critical',
    rules: 'etcdoc',
    color: 'never',
    output: 'text',
    verbose: true,
  });

export const formatCheckFiles = (context: CheckSetup, view: ClusterView, samples: number) => ({
  text: formatCheckReport(...prepareReport(context, view, samples)),
  json: formatCheckJson(...prepareReport(context, view, samples)),
});

function dispatch(context: CheckSetup): Promise<ExitCode> {
  const { canDrain, upgradeTo, quick } = context.flags;
  if (upgradeTo !== undefined) return runUpgradeTo(context, upgradeTo);
  if (canDrain !== undefined) return runCanDrain(context, canDrain);
  return quick ? runQuickCheck(context) : runFullCheck(context);
}

async function runFullCheck(context: CheckSetup): Promise<ExitCode> {
  const enrich = autoDiagnose({ waitMs: getWaitMs(context) });
  const measurement = await measureWindow(context, { extension: confirmProblems, enrich });
  return printResult(context, measurement, createReporter(context.flags));
}

/** How long a sample waits for the automatic diagnostics. */
const getWaitMs = ({ plan }: CheckSetup): number => Math.min(2000, plan.commandTimeoutMs / 2);

async function runQuickCheck(context: CheckSetup): Promise<ExitCode> {
  const { flags, plan, settings } = context;
  const view = await sampleFeed(createQuickFeed(plan), { ...settings, samples: 1, timeoutMs: undefined });
  const measurement = { view, samples: view === undefined ? 0 : 1 };
  return printResult(context, measurement, createReporter(flags));
}

async function runCanDrain(context: CheckSetup, member: string | true): Promise<ExitCode> {
  const drainCheck = (await import('./can-drain.ts')).createDrainCheck(member, context.flags, context.plan);
  const enrich: OpenEnricher = async (connection) =>
    (await import('../../../collector/background/auto-diagnostics.ts')).createLookBack(connection, getWaitMs(context));
  return printResult(context, await measureWindow(context, { ...drainCheck, enrich }), drainCheck.printAnswer);
}

async function runUpgradeTo(context: CheckSetup, target: string): Promise<ExitCode> {
  const { flags, plan } = context;
  const report = await (await import('./upgrade-to.ts')).createUpgradeReporter(target, flags, plan);
  const isNeeded = (latest: ClusterView) =>
    confirmProblems.isNeeded(latest) || latest.members.some(({ sample }) => sample.peerTls?.state === 'pending');
  const { view, samples } = await measureWindow(context, { extension: { ...confirmProblems, isNeeded } });
  // Scripts get an answer under `upgrade` even without a sample.
  return printResult(
    context,
    { view: view ?? { ...blankView, at: Date.now(), windowSeconds: flags.window }, samples },
    report,
  );
}

async function createContext(flags: CheckFlags): Promise<CheckSetup> {
  const drainFlag = flags.writeTest === true ? '--write-test' : flags.wait !== undefined && '--wait';
  if (drainFlag && (flags.canDrain === undefined || flags.replay !== undefined))
    throw new UsageError(drainFlag, 'it needs --can-drain on a live cluster', 'remove it');
  if (flags.ignore !== undefined && flags.canDrain === undefined)
    throw new UsageError('--ignore', 'it needs --can-drain', 'remove it');
  if (flags.backups !== undefined && (flags.upgradeTo === undefined || flags.replay !== undefined))
    throw new UsageError('--backups', 'it needs --upgrade-to on a live cluster', 'remove it');
  const isMaintenance = flags.canDrain !== undefined || flags.upgradeTo !== undefined;
  const { plan, thresholds, config } = await readConnection(flags, { isMaintenance, needsOnlyMetrics: true });
  const windowSeconds = flags.quick ? 0 : flags.window;
  const settings: MonitorOptions = {
    windowSeconds,
    thresholds,
    ignoredReasons: readIgnoredReasons(flags, process.env, config),
    distribution: plan.distribution,
    connection: plan.connection,
    rules: flags.rules,
    waitsForAlerts: flags.replay !== undefined,
    // Rules must be evaluated at both samples, and near the end of a recording.
    rulesStepSeconds: Math.min(windowSeconds, flags.replay === undefined ? 30 : defaultCheckSeconds),
  };
  return { flags, plan, settings };
}

/** Samples the cluster for `--window`, or reads the recording given with `--replay`. */
async function measureWindow({ flags, plan, settings }: CheckSetup, policy: SamplingPolicy): Promise<SampledView> {
  if (flags.replay !== undefined) return measureReplay(flags.replay, flags.at, settings);
  const sampleCount = flags.window < rttAssessmentSeconds ? 2 : 3;
  const intervalSeconds = flags.window / (sampleCount - 1);
  const feed = createWindowFeed(createConnector(plan), intervalSeconds, plan.commandTimeoutMs, policy.enrich);
  const progress =
    flags.wait === undefined ? openCheckProgress(flags.window, policy.extension.label, sampleCount) : undefined;
  let samples = 0;
  const view = await sampleFeed(feed, {
    ...settings,
    samples: sampleCount,
    extension: policy.extension,
    timeoutMs: flags.window * 1000 + plan.commandTimeoutMs,
    isFutile: (latest) =>
      isRefusedEverywhere(latest) ||
      latest.kubernetes?.problem !== undefined ||
      policy.isUnknownMember?.(latest) === true,
    onSample: (count, isExtended) => {
      samples = count;
      progress?.onSample(count, isExtended);
    },
  }).finally(progress?.end);
  return { view, samples };
}

async function measureReplay(path: string, until: number | undefined, settings: MonitorOptions) {
  const progress = openProgress();
  const { measureRecording } = await import('../../../loop/measure-recording.ts');
  return measureRecording(path, { ...settings, until, onProgress: progress.trackRecording }).finally(progress.clear);
}

async function printResult(context: CheckSetup, { view, samples, gaps = [] }: SampledView, report: Reporter) {
  for (const gap of gaps) printError(gap);
  if (view !== undefined) {
    const exitCode = await report(...prepareReport(context, view, samples));
    return exitCode === 0 && gaps.length > 0 ? 3 : exitCode;
  }
  const { flags, plan, settings } = context;
  const from = describeOrigin(plan, flags, { view, samples });
  const attempt = { at: Date.now(), windowSeconds: settings.windowSeconds, from, once: flags.once };
  await print(flags.output === 'json' ? formatNoSampleJson(attempt) : formatNoSample(attempt));
  return assessCluster(undefined, flags.failOn).exitCode;
}

function prepareReport(
  { flags, plan, settings }: CheckSetup,
  view: ClusterView,
  samples: number,
): [ClusterView, ReportOptions] {
  const { failOn, once, output, quick, verbose } = flags;
  const from = describeOrigin(plan, flags, { view, samples });
  const { distribution, connection } = plan;
  const disabled = listDisabledChecks(settings.thresholds, flags.rules);
  const brief = output === 'text' && verbose !== true;
  const viewWithAdvice = disabled.has('version-advisory') ? view : addUpgradeAdvice(view, { distribution, brief });
  return [viewWithAdvice, { failOn, once, from, distribution, connection, disabled, quick, verbose }];
}

function createReporter(flags: CheckFlags): Reporter {
  return async (view, options) => {
    const report = pickFormatter(flags)(view, options);
    const hasColor = flags.output === 'text' && shouldUseColor(flags.color);
    await print(hasColor ? colorizeReport(report, getBadge(view).color) : report);
    return assessCluster(view, flags.failOn).exitCode;
  };
}

function describeOrigin(
  plan: ConnectionPlan,
  { replay, rules }: CheckFlags,
  { view, samples }: SampledView,
): ReportOrigin {
  const endpoints = plan.srv === undefined ? plan.endpoints : [`SRV records of ${plan.srv.domain.value}`];
  const context = view?.kubernetes ? [`context ${view.kubernetes.context}`] : [];
  return {
    etcdoc: version,
    host: hostname(),
    asked: replay === undefined ? [...endpoints, ...plan.metricsUrls, ...context] : [replay],
    recorded: replay !== undefined,
    origin: replay === undefined && plan.srv === undefined ? plan.origin : undefined,
    samples,
    rules,
  };
}

/** The report has no details by default, except for the findings of another rule set. */
function pickFormatter({ output, brief, verbose, rules, listsMembers }: CheckFlags): ViewFormatter {
  if (output === 'json') return formatCheckJson;
  if (listsMembers && !verbose) return formatMemberListReport;
  if (!brief && (verbose || rules !== 'etcdoc')) return formatCheckReport;
  if (process.stdout.isTTY) return formatTerminalReport;
  return brief ? formatBriefReport : formatPipeReport;
}

/** Whether every endpoint refuses the connection or the TLS handshake. Waiting would not change that. */
const isRefusedEverywhere = ({ members, endpoints }: ClusterView): boolean =>
  members.length === 0 &&
  endpoints.length > 0 &&
  endpoints.every(({ error }) => error.kind === 'tls' || error.code === 'port-closed');

/**
 * Waits out an election before calling a voter partitioned, and waits for the node of a down member, which shows
 * whether the downtime is planned.
 */
const confirmProblems: SamplingPolicy['extension'] = {
  isNeeded: (view) =>
    needsMoreSamples(view) ||
    isReadingHost(view) ||
    isPeerProbePending(view) ||
    view.members.some(({ sample }) => isVerdictPending(sample)) ||
    view.members.some(expectsSecondPage) ||
    view.members.some(({ access, sample }) => access === 'down' && sample.nodePending),
  isIncomplete: isReadingHost,
  maxMs: 6000,
  intervalSeconds: 1,
  label: 'an unconfirmed problem for a few seconds',
};

function isReadingHost({ unmeasured = [] }: ClusterView): boolean {
  return unmeasured.some(({ check, reason }) => check === 'local-node' && reason === 'collecting');
}

/** Only the peer port distinguishes a frozen member from one that is connected to its peers and still starting. */
function isPeerProbePending({ members }: ClusterView): boolean {
  const samples = members.map((member) => member.sample);
  return members.some(
    ({ id, state, access, sample }) =>
      state.kind === 'hung' &&
      access === 'down' &&
      sample.peerPort === undefined &&
      sample.statusError?.code !== 'connect-timeout' &&
      hasConnectedPeer(samples, id),
  );
}
/** A daemon relays pages at its own interval, which can be longer than a check. */
function expectsSecondPage(member: MemberView): boolean {
  const relay = member.sample.metrics?.relay;
  return lacksSecondPage(member) && (relay === undefined || relay.pod !== undefined);
}
