import { liveFeed, replayFeed } from '../../loop/feed.ts';
import { createSession, type Session } from '../../loop/session.ts';
import type { RulesOption } from '../../model/basics/rules-option.ts';
import { type ColorChoice, type GlyphChoice, usualInterval, usualWindow } from '../../model/basics/screen-options.ts';
import { createMonitor } from '../../model/monitor.ts';
import { judge } from '../../model/summary/verdict.ts';
import type { SavedView } from '../../model/view/view-options.ts';
import type { FormatId } from '../../report/format-id.ts';
import { formats } from '../../report/formats.ts';
import { endsWithin } from '../../system/deadline.ts';
import { UsageError } from '../../text/errors.ts';
import type { Host } from '../../ui/host.ts';
import { stateOfView } from '../../ui/saved-view.ts';
import { type TerminalUse, terminalUse } from '../../ui/terminal.ts';
import { autoDiagnose } from '../options/auto-diagnose.ts';
import { fileForSettings } from '../options/config-file.ts';
import type { ConnectionFlags } from '../options/connection-flags.ts';
import { connectionOf, readConnection } from '../options/read-connection.ts';
import { printError } from '../process/standard-output.ts';
import { runBatch } from './batch.ts';
import { quickLook } from './quick-look.ts';
import type { RecordingSwitch } from './recording-switch.ts';
import type { ReportFile } from './report-file.ts';
import { createScreenHost } from './screen-host.ts';
import { createSeek } from './seek.ts';
import { createDisksJudged, soon } from './single-line.ts';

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

/** The live monitor on a screen, or blocks of text where there is none. */
export async function top(flags: TopFlags): Promise<number> {
  if (flags.report === undefined) return watch(flags);
  const report = (await import('./report-file.ts')).openReportFile(flags.report, flags.at);
  const exitCode = await watch(flags, report).catch((error: unknown) => {
    report.close();
    throw error;
  });
  return report.close() ? exitCode : 3;
}

async function watch(flags: TopFlags, report?: ReportFile): Promise<number> {
  const { replay } = flags;
  const { plan, thresholds, config } = await readConnection(flags);
  const view = withFlags(config?.view ?? {}, flags);
  const use = terminalUse({
    env: process.env,
    stdoutIsTerminal: process.stdout.isTTY === true,
    stdinIsTerminal: process.stdin.isTTY === true,
    color: view.color,
    glyphs: view.glyphs,
  });
  const { quick = false } = flags;
  if (quick) checkQuick(flags);
  const onScreen = use.mode === 'screen' && flags.batch !== true && flags.output === undefined && !quick;
  // What is printed for programs does not depend on how a person likes the screen.
  const { interval = usualInterval, window: windowSeconds = usualWindow } = onScreen ? view : flags;
  const { distribution, reach } = plan;
  const monitorOptions = { windowSeconds, thresholds, rules: flags.rules, distribution, reach };
  const monitor = createMonitor(monitorOptions);
  let recording: RecordingSwitch | undefined;
  // What happens to the files of a recording or a report is printed when the screen is closed.
  const messages: string[] = [];
  const onMessage = (message: string) => {
    if (onScreen) messages.push(message);
    else printError(message);
  };
  const loadRecording = async () => {
    recording ??= (await import('./recording-switch.ts')).createRecordingSwitch(flags.record, '--record', onMessage);
    return recording;
  };
  if (flags.record !== undefined) await loadRecording();
  // Without a screen a replay is read as fast as it goes.
  const speed = onScreen ? flags.speed : Number.POSITIVE_INFINITY;
  const format = formats[flags.output ?? (quick ? 'line' : 'table')];
  const count = flags.count ?? (quick || !(process.stdout.isTTY || flags.batch) ? 1 : undefined);
  // Who asks for a single line waits for it, so its samples follow each other soon.
  const isAwaited =
    format === formats.line && count === 1 && flags.interval === undefined && !quick && replay === undefined;
  // A status bar runs the single line every few seconds, and has no room for the results.
  const enrich = isAwaited ? undefined : autoDiagnose();
  const live = () =>
    quick
      ? quickLook(plan)
      : liveFeed(connectionOf(plan), isAwaited ? soon : interval, { followsPods: count !== 1, enrich });
  const seek = createSeek(monitor, replay === undefined ? undefined : flags.at);
  const replayed = (file: string) => async () => {
    if (onScreen) await seek.loadPreview(file, createMonitor(monitorOptions));
    return replayFeed(file, { at: flags.at, speed, onReached: seek.finish })();
  };
  const session = createSession({
    monitor: report?.following(monitor, onMessage) ?? monitor,
    open: replay === undefined ? live() : replayed(replay),
    writer: () => recording,
  });
  try {
    if (!onScreen) {
      const exitCode = await runBatch({
        session,
        monitor,
        format,
        count,
        from: flags.at,
        // A status bar that a stream fills is not to stay empty.
        fromFirstSample: quick || (replay === undefined && format === formats.line && count === undefined),
        isWhole: isAwaited ? createDisksJudged() : undefined,
      });
      // A recording that is not whole is an error for who asked for one.
      return flags.record !== undefined && recording?.current() === undefined ? 3 : exitCode;
    }
    const host = createScreenHost({
      session,
      monitor,
      mode: replay === undefined ? 'live' : 'replay',
      endpoints: replay === undefined ? plan.endpoints : [replay],
      intervalSeconds: interval,
      speed,
      seek,
      recording: {
        get: loadRecording,
        get current() {
          return recording?.current();
        },
      },
      connect: replay === undefined ? connectionOf(plan) : undefined,
      whyNoActions:
        flags.allowActions === true ? undefined : 'start etcdoc top with --allow-actions to act on the cluster',
      config: {
        file: fileForSettings(flags.config, process.env, config),
        hasView: Boolean(config?.view),
        color: view.color ?? 'auto',
        glyphs: view.glyphs ?? 'auto',
      },
    });
    try {
      await showScreen(host, session, use, flags, view);
    } finally {
      const tidied = host.tidiedUp();
      if (!(await endsWithin(tidied, 1000))) printError('cleaning up on the cluster ...');
      messages.push(...(await tidied));
    }
    return flags.count === undefined ? 0 : judge(monitor.latest).exitCode;
  } finally {
    session.stop();
    recording?.close();
    for (const message of messages) printError(message);
  }
}

/** One look is one line; `check` has a report of it. */
function checkQuick({ output = 'line', count = 1 }: TopFlags): void {
  if (output !== 'line')
    throw new UsageError(`--output ${output}`, '--quick prints one line', 'use etcdoc check --quick');
  if (count !== 1) throw new UsageError(`--count ${count}`, '--quick prints one line', 'remove one of the two flags');
}

/** Flags win over the config file. */
function withFlags(view: SavedView, { interval, window, color, glyphs }: TopFlags): SavedView {
  return {
    ...view,
    interval: interval ?? view.interval,
    window: window ?? view.window,
    color: color ?? view.color,
    glyphs: glyphs ?? view.glyphs,
  };
}

/** Takes the first sample while the screen is loaded; resolves when the screen is closed, rejects when the configuration cannot work. */
async function showScreen(
  host: Host,
  session: Session,
  use: TerminalUse,
  flags: TopFlags,
  view: SavedView,
): Promise<void> {
  const { count = Number.POSITIVE_INFINITY } = flags;
  const closing = new AbortController();
  let fatal: { readonly error: unknown } | undefined;
  const throwFatal = () => {
    if (fatal) throw fatal.error;
  };
  session.subscribe(() => {
    if (host.monitor.newest >= count) closing.abort();
  });
  session.run().catch((error: unknown) => {
    fatal = { error };
    closing.abort();
  });
  const { runScreen } = await import('../../ui/run.tsx');
  // Nothing has been drawn yet that the error would end.
  throwFatal();
  await runScreen(host, {
    look: use.look,
    keys: use.keys,
    queriesBackground: use.queriesBackground,
    alternateScreen: flags.altScreen,
    signal: closing.signal,
    state: stateOfView(view),
  });
  throwFatal();
}
