import { createReplayFeed } from '../../../loop/feed.ts';
import { createSession } from '../../../loop/session.ts';
import { defaultIntervalSeconds } from '../../../model/core/option-values.ts';
import { createMonitor, type Monitor, screenOptions } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { formatBriefReport } from '../../../report/check-text.ts';
import { cleanLines } from '../../../text/clean.ts';
import { detectTerminal, type TerminalSetup } from '../../../ui/terminal.ts';
import { print } from '../../process/standard-output.ts';
import { createRecordingSwitch } from '../recording/recording-switch.ts';
import { Player } from '../top/player.ts';
import { createScreenHost } from '../top/screen-host.ts';
import { demoReports, demoStartAt, getDemoCaption, getDemoPace, readDemoSamples } from './playback.ts';

type Samples = AsyncGenerator<ClusterSample, void>;

const nextSteps = `To watch a real cluster from one of its nodes:  sudo etcdoc
From a laptop:                                  etcdoc top --kubeconfig FILE
`;

/** Reads no settings, so that the recording gets the same verdicts everywhere. */
export async function runDemoCommand(): Promise<number> {
  const terminal = detectTerminal({
    env: process.env,
    stdoutIsTerminal: process.stdout.isTTY === true,
    stdinIsTerminal: process.stdin.isTTY === true,
  });
  if (terminal.mode === 'screen') await playOnScreen(terminal);
  else await printReports(createMonitor(screenOptions), readDemoSamples());
  await print(cleanLines(nextSteps));
  return 0;
}

async function printReports(monitor: Monitor, samples: Samples): Promise<void> {
  await print(
    cleanLines('This is a recording, not your cluster. On a terminal, etcdoc demo plays it on the screen.\n\n'),
  );
  for (const { heading, at } of demoReports) {
    await advanceTo(at, monitor, samples);
    const report = monitor.latest && formatBriefReport(monitor.latest, { failOn: 'critical' });
    if (!(await print(cleanLines(`== DEMO RECORDING ${heading} ==\n${report}\n`)))) return;
  }
}

async function playOnScreen(terminal: TerminalSetup): Promise<void> {
  const player = new Player({
    read: readDemoSamples,
    canReread: true,
    monitorOptions: screenOptions,
    at: demoStartAt + 1,
    speed: 1,
    getPace: getDemoPace,
  });
  const recording = await createRecordingSwitch(undefined);
  const open = createReplayFeed(player, () => player.close());
  const session = createSession({ monitor: player.loadedMonitor, open, getRecorder: () => recording });
  const host = createScreenHost({
    session,
    player,
    monitor: player.shownMonitor,
    endpoints: [],
    intervalSeconds: defaultIntervalSeconds,
    recording: {
      get: async () => recording,
      get current() {
        return recording.current();
      },
    },
    connect: undefined,
    actionsDisabledReason: undefined,
    getDemoCaption,
  });
  // The first frame already has its charts.
  const started = new Promise<void>((resolve) => player.subscribe(() => player.status.seek ?? resolve()));
  const screen = Promise.all([import('../../../ui/run.tsx'), started]).then(([{ runScreen }]) =>
    runScreen(host, { ...terminal, alternateScreen: true }),
  );
  try {
    // The screen stays open after the recording has ended.
    await Promise.all([screen.finally(session.stop), session.run()]);
  } finally {
    await host.waitForFiles();
    await recording.close();
  }
}

/** Adds the samples up to `at` to the monitor. A `for` loop would close the generator. */
async function advanceTo(at: number, monitor: Monitor, samples: Samples): Promise<void> {
  while ((monitor.latest?.at ?? 0) < at) {
    const { done, value } = await samples.next();
    if (done) return;
    monitor.push(value);
  }
}
