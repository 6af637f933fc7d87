import { onTestFinished } from 'vitest';
import { Player } from '../../../src/cli/run/top/player.ts';
import { createScreenHost } from '../../../src/cli/run/top/screen-host.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createReplayFeed } from '../../../src/loop/feed.ts';
import { createSession } from '../../../src/loop/session.ts';
import { screenOptions } from '../../../src/model/monitor.ts';
import { createScreen } from '../../../src/ui/screen.ts';
import { initialState } from '../../../src/ui/state.ts';
import { formatClock } from '../../../src/util/time.ts';

/** Opens a recording as `top --replay --speed 0` does. `recorded` has the times that `--record` would write. */
export async function openReplayScreen(path: string, options: Partial<ConstructorParameters<typeof Player>[0]> = {}) {
  const defaults = { canReread: true, monitorOptions: screenOptions, speed: 0 };
  const player = new Player({ read: (skip) => readSamples(path, skip), ...defaults, ...options });
  const recorded: number[] = [];
  const session = createSession({
    monitor: player.loadedMonitor,
    open: createReplayFeed(player, () => player.close()),
    getRecorder: () => ({ write: ({ at }) => recorded.push(at) }),
  });
  const host = createScreenHost({
    session,
    player,
    monitor: player.shownMonitor,
    endpoints: [],
    intervalSeconds: 2,
    recording: { get: () => Promise.reject(), current: undefined },
    connect: undefined,
    actionsDisabledReason: undefined,
  });
  const screen = createScreen(host, {
    display: { glyphs: 'block', colors: 'none' },
    state: initialState,
    columns: 120,
    rows: 40,
    tools: { quit() {}, repaint() {}, suspend() {}, renderText: () => '' },
  });
  const running = session.run();
  onTestFinished(() => {
    session.stop();
    return running;
  });
  const until = async (isDone: () => unknown) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const unsubscribe = screen.subscribe(() => isDone() && resolve());
    if (!isDone()) await Promise.race([promise, running]);
    unsubscribe();
  };
  const press = (...keys: string[]) => keys.forEach(screen.press);
  const getClock = () => formatClock(screen.frame().view?.at ?? Number.NaN);
  await until(() => screen.frame().view);
  return {
    player,
    screen,
    recorded,
    until,
    press,
    getClock,
    jump: (time: string) => press('b', ...time, 'enter'),
    untilShown: (at: number | undefined) => until(() => screen.frame().view?.at === at && !player.status.seek),
    async untilMessage() {
      await until(() => screen.frame().state.message);
      return screen.frame().state.message?.text;
    },
  };
}
