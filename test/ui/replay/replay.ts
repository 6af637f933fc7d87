import { join } from 'node:path';
import { makeFakeHost } from '../../../lab/samples/screen-host.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import type { ConnectionSettings } from '../../../src/model/commands/etcdctl.ts';
import { createMonitor, type Monitor } from '../../../src/model/monitor.ts';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import { buildFrame } from '../../../src/ui/frame.ts';
import { initialState, type UiState } from '../../../src/ui/state.ts';

const recordings = join(import.meta.dirname, '../../fixtures/recordings/basics');

/** Replays the first `seconds` of a recording into a new monitor at full speed. `names` renames members. */
export async function replayUntil(
  recording: string,
  seconds: number,
  windowSeconds = 30,
  names: Readonly<Record<string, string>> = {},
  connection?: ConnectionSettings,
): Promise<Monitor> {
  const replay = readSamples(join(recordings, `${recording}.ndjson.gz`));
  const monitor = createMonitor({ windowSeconds, connection, waitsForAlerts: true });
  let first: number | undefined;
  for await (const sample of replay) {
    first ??= sample.mono;
    if (sample.mono - first > seconds * 1000) break;
    const members = sample.members.map((member) => ({ ...member, name: names[member.name] ?? member.name }));
    monitor.push({ ...sample, members });
  }
  return monitor;
}

/** Returns the screen that `etcdoc top --replay` shows for a monitor at this size, without colors. */
export function renderReplayScreen(
  monitor: Monitor,
  columns: number,
  rows: number,
  state: Partial<UiState> = {},
): string {
  const { host } = makeFakeHost(monitor, {
    mode: 'replay',
    endpoints: ['recording'],
    intervalSeconds: 1,
    now: () => monitor.latest?.at ?? 0,
  });
  const display = { glyphs: 'block', colors: 'none' } as const;
  return renderScreenText(buildFrame(host, { ...initialState, windowSeconds: 30, ...state }, display, columns, rows));
}
