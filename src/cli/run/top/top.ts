import { createLiveFeed, createReplayFeed, getTunnelWaitMs, type OpenFeed } from '../../../loop/feed.ts';
import { createSession, type Session } from '../../../loop/session.ts';
import {
  type ColorChoice,
  defaultIntervalSeconds,
  defaultWindowSeconds,
  type GlyphChoice,
  type RulesOption,
} from '../../../model/core/option-values.ts';
import { createMonitor, type MonitorOptions, screenOptions } from '../../../model/monitor.ts';
import { assessCluster } from '../../../model/summary/verdict.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import type { SavedViewSettings } from '../../../model/view/view-options.ts';
import type { FormatId } from '../../../report/format-id.ts';
import { batchFormatters, formatColoredStatus } from '../../../report/formats.ts';
import { waitAtMost } from '../../../system/deadline.ts';
import { preloadExecutable } from '../../../system/guarded-fs/load-program.ts';
import { canReadTwice } from '../../../system/regular-file.ts';
import { UsageError } from '../../../text/errors.ts';
import type { Host } from '../../../ui/host.ts';
import { restoreView } from '../../../ui/saved-view.ts';
import { detectTerminal, type TerminalSetup } from '../../../ui/terminal.ts';
import { pickSettingsFile } from '../../options/config-file.ts';
import type { ConnectionPlan } from '../../options/connection-plan.ts';
import { autoDiagnose, createConnector, readConnection } from '../../options/read-connection.ts';
import { readIgnoredReasons } from '../../options/read-settings.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import { printError } from '../../process/standard-output.ts';
import { isTerminalStalled } from '../../process/terminal-output.ts';
import { shouldUseColor } from '../color.ts';
import { createQuickFeed } from '../quick-feed.ts';
import type { RecordingSwitch } from '../recording/recording-switch.ts';
import { runBatch } from './batch.ts';
import type { Player } from './player.ts';
import type { ReportFile } from './report-file.ts';
import { createScreenHost } from './screen-host.ts';

export type TopFlags = ConnectionFlags & {
  readonly interval?: number | undefined;
  readonly count?: number | undefined;
  readonly quick?: boolean | undefined;
  readonly batch?: boolean | undefined;
  readonly window?: number | undefined;
  readonly output?: FormatId | undefined;
  readonly rules: RulesOption;
  readonly record?: string | undefined;
  readonly report?: string | undefined;
  readonly speed: number;
  readonly color?: ColorChoice | undefined;
  readonly glyphs?: GlyphChoice | undefined;
  readonly altScreen: boolean;
  readonly allowActions?: boolean | undefined;
};

/** The interval for a single status line. It is short because the user is waiting. */
const fastIntervalSeconds = 0.5;

export async function runTopCommand(flags: TopFlags): Promise<number> {
  if (flags.report === undefined) return runMonitor(flags);
  const report = await (await import('./report-file.ts')).openReportFile(flags.report, flags.at);
  const exitCode = await runMonitor(flags, report).catch(async (error: unknown) => {
    await report.close();
    throw error;
  });
  return (await report.close()) ? exitCode : 3;
}

async function runMonitor(flags: TopFlags, report?: ReportFile): Promise<number> {
  const { replay, quick = false } = flags;
  const { plan, thresholds, config } = await readConnection(flags, { needsOnlyMetrics: true });
  const view = applyFlags(config?.view ?? {}, flags);
  const terminal = detectTerminal({
    env: process.env,
    stdoutIsTerminal: process.stdout.isTTY === true,
    stdinIsTerminal: process.stdin.isTTY === true,
    color: view.color,
    glyphs: view.glyphs,
  });
  if (quick) validateQuickFlags(flags);
  const onScreen = terminal.mode === 'screen' && flags.batch !== true && flags.output === undefined && !quick;
  // The saved screen preferences do not affect batch output.
  const { interval = defaultIntervalSeconds, window: windowSeconds = defaultWindowSeconds } = onScreen ? view : flags;
  const { distribution, connection } = plan;
  const monitorOptions = {
    ...screenOptions,
    windowSeconds,
    thresholds,
    ignoredReasons: readIgnoredReasons({}, process.env, config),
    rules: flags.rules,
    distribution,
    connection,
  };
  // The player can read a recording more than once.
  const gaps = new Set<string>();
  const onGap = (text: string) => void gaps.add(text);
  const player = onScreen ? await openPlayer(flags, monitorOptions, onGap) : undefined;
  const monitor = player?.loadedMonitor ?? createMonitor(monitorOptions);
  let recording: RecordingSwitch | undefined;
  // Messages about recording and report files are buffered until the screen closes.
  const messages: string[] = [];
  const onMessage = (message: string) => {
    if (onScreen) messages.push(message);
    else printError(message);
  };
  const loadRecording = async () => {
    const { createRecordingSwitch } = await import('../recording/recording-switch.ts');
    const opened = recording ?? (await createRecordingSwitch(flags.record, '--record', onMessage));
    recording ??= opened;
    return recording;
  };
  if (flags.record !== undefined) await loadRecording();
  const session = createSession({
    monitor: report?.wrapMonitor(monitor, onMessage) ?? monitor,
    open:
      replay === undefined
        ? pickLiveFeed(flags, plan, interval, onScreen)
        : createReplayFeed(player ?? replay, () => player?.close(), onGap),
    getRecorder: () => recording,
  });

  async function runInBatchMode(): Promise<number> {
    const { format, count, isLine, isSingleLine } = planBatch(flags);
    const exitCode = await runBatch({
      session,
      monitor,
      format,
      count,
      isReplay: replay !== undefined,
      from: flags.at,
      // A status bar that reads a stream of lines should not start empty.
      fromFirstSample: quick || (replay === undefined && isLine && count === undefined),
      isReady: isSingleLine ? createStatusLineTest() : undefined,
    });
    // An incomplete recording is an error if `--record` requested it.
    return (await recording?.close()) === false ? 3 : exitCode;
  }

  async function runOnScreen(): Promise<number> {
    const host = createScreenHost({
      session,
      monitor: player?.shownMonitor ?? monitor,
      endpoints: replay === undefined ? plan.endpoints : [replay],
      intervalSeconds: interval,
      player,
      recording: {
        get: loadRecording,
        get current() {
          return recording?.current();
        },
      },
      connect: replay === undefined ? createConnector(plan) : undefined,
      actionsDisabledReason: explainDisabledActions(flags, plan),
      config: {
        file: pickSettingsFile(flags.config, process.env, config),
        hasView: Boolean(config?.view),
        color: view.color ?? 'auto',
        glyphs: view.glyphs ?? 'auto',
      },
    });
    // The preload is optional, and is delayed so that it does not slow the first frame.
    if (replay === undefined) setTimeout(() => preloadExecutable().catch(() => {}), 1000).unref();
    try {
      await showScreen(host, session, terminal, flags, view);
    } finally {
      session.stop();
      await host.waitForFiles();
      const cleanup = host.waitForCleanup();
      if (!(await waitAtMost(cleanup, 1000))) printError('cleaning up on the cluster ...');
      messages.push(...(await cleanup));
    }
    return flags.count === undefined ? 0 : assessCluster(host.monitor.latest).exitCode;
  }

  try {
    const exitCode = await (onScreen ? runOnScreen() : runInBatchMode());
    return exitCode === 0 && gaps.size > 0 ? 3 : exitCode;
  } finally {
    session.stop();
    await recording?.close();
    for (const message of [...messages, ...gaps]) printError(message);
  }
}

async function openPlayer(
  { replay, at, speed }: TopFlags,
  monitorOptions: MonitorOptions,
  onGap: (text: string) => void,
): Promise<Player | undefined> {
  if (replay === undefined) return undefined;
  const [{ Player }, { readSamples }] = await Promise.all([
    import('./player.ts'),
    import('../../../collector/recording/read-samples.ts'),
  ]);
  const canReread = canReadTwice(replay);
  return new Player({ read: (skip) => readSamples(replay, skip, onGap), canReread, monitorOptions, at, speed });
}

function explainDisabledActions({ allowActions }: TopFlags, { endpoints }: ConnectionPlan): string | undefined {
  if (endpoints.length === 0) return "actions need etcd's API: run etcdoc in a shell on an etcd node";
  return allowActions === true ? undefined : 'start etcdoc top with --allow-actions to act on the cluster';
}

function planBatch({ quick, replay, ...flags }: TopFlags) {
  const output = flags.output ?? (quick ? 'line' : 'table');
  const isLine = isLineFormat(output);
  const hasColor = output === 'status' && shouldUseColor(flags.color ?? 'auto');
  const format = hasColor ? formatColoredStatus : batchFormatters[output];
  const count = flags.count ?? (quick || !(process.stdout.isTTY || flags.batch) ? 1 : undefined);
  const isSingleLine = isLine && count === 1 && flags.interval === undefined && !quick && replay === undefined;
  return { format, count, isLine, isSingleLine };
}

const isLineFormat = (output: FormatId): boolean => output === 'line' || output === 'status';

function pickLiveFeed(flags: TopFlags, plan: ConnectionPlan, interval: number, onScreen: boolean): OpenFeed {
  if (flags.quick) return createQuickFeed(plan);
  const { count, isSingleLine } = planBatch(flags);
  // A status bar requests the single line every few seconds, and has no space for diagnostic results.
  const enrich = isSingleLine ? undefined : autoDiagnose();
  const intervalSeconds = isSingleLine ? fastIntervalSeconds : interval;
  const tunnelWaitMs = onScreen ? 0 : getTunnelWaitMs(intervalSeconds);
  return createLiveFeed(createConnector(plan), intervalSeconds, { followsPods: count !== 1, enrich, tunnelWaitMs });
}

function validateQuickFlags({ output = 'line', count = 1 }: TopFlags): void {
  if (!isLineFormat(output))
    throw new UsageError(`--output ${output}`, '--quick prints one line', 'use etcdoc check --quick');
  if (count !== 1) throw new UsageError(`--count ${count}`, '--quick prints one line', 'remove one of the two flags');
}

function applyFlags(view: SavedViewSettings, { interval, window, color, glyphs }: TopFlags): SavedViewSettings {
  return {
    ...view,
    interval: interval ?? view.interval,
    window: window ?? view.window,
    color: color ?? view.color,
    glyphs: glyphs ?? view.glyphs,
  };
}

/** Starts sampling while the screen loads. Resolves when the screen closes, and rejects on a configuration error. */
async function showScreen(
  host: Host,
  session: Session,
  terminal: TerminalSetup,
  flags: TopFlags,
  view: SavedViewSettings,
): Promise<void> {
  const { count = Number.POSITIVE_INFINITY } = flags;
  const closing = new AbortController();
  let fatal: { readonly error: unknown } | undefined;
  const throwFatal = () => {
    if (fatal) throw fatal.error;
  };
  host.subscribe(() => {
    if (host.monitor.newest >= count) closing.abort();
  });
  session.run().catch((error: unknown) => {
    fatal = { error };
    closing.abort();
  });
  const { runScreen } = await import('../../../ui/run.tsx');
  // Fail before anything is drawn.
  throwFatal();
  await runScreen(host, {
    display: terminal.display,
    readsKeys: terminal.readsKeys,
    queriesBackground: terminal.queriesBackground,
    alternateScreen: flags.altScreen,
    isStalled: isTerminalStalled,
    signal: closing.signal,
    state: restoreView(view),
  });
  throwFatal();
}

/**
 * Returns a test for whether a view has enough data for the status line. It waits up to the default interval for the
 * inspection of this host, and for two slow writes, which can take over half a second each.
 */
export function createStatusLineTest(): (view: ClusterView) => boolean {
  let firstAt: number | undefined;
  return ({ at, members }) => {
    // The first view tested is the second sample. The half interval below allows for jitter.
    firstAt ??= at - fastIntervalSeconds * 1000;
    const isIncomplete = members.some((member) => needsMoreWrites(member) || member.sample.host?.isStartPending);
    return at - firstAt >= (defaultIntervalSeconds - fastIntervalSeconds / 2) * 1000 || !isIncomplete;
  };
}

/** True if there were no writes yet, or too few slow ones for a verdict. */
const needsMoreWrites = ({ readings: { walFsyncP99: disk } }: MemberView): boolean =>
  disk.level === 'unknown' &&
  (disk.value !== undefined || disk.unknown?.reason === 'no-observations' || disk.unknown?.reason === 'collecting');
