import { render } from 'ink-testing-library';
import { afterEach, expect, test, vi } from 'vitest';
import { viewTimeMs } from '../../lab/samples/views.ts';
import { App } from '../../src/ui/app.tsx';
import { makeScreen } from './make-screen.ts';

afterEach(() => vi.useRealTimers());

test('the watchdog sleeps while the frame is fresh, and then redraws each second', () => {
  vi.useFakeTimers({ now: viewTimeMs, toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  const { screen } = makeScreen({ now: () => Date.now() });
  const watch = vi.spyOn(screen, 'refreshIfStale');
  const app = render(<App screen={screen} readsKeys={false} onStart={() => {}} onResize={() => {}} />);
  const version = screen.version();
  vi.advanceTimersByTime(6000);
  expect(watch).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2001);
  app.unmount();
  expect(screen.version()).toBe(version + 3);
});
