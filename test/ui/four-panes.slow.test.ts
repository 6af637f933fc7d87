import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { galleryFaults } from '../../lab/faults/catalogue.ts';
import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { listMissingPanes } from '../../lab/terminal/screen-queries.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor, type Monitor } from '../../src/model/monitor.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { describeLastIncident } from '../../src/model/summary/recent-past.ts';
import { renderScreenText } from '../../src/ui/dashboard.tsx';
import { buildFrame } from '../../src/ui/frame.ts';
import { initialState } from '../../src/ui/state.ts';
import { colorDisplay } from './render.ts';

const sizes = [
  [80, 24],
  [100, 15],
  [120, 40],
  [60, 30],
  [190, 12],
  [80, 12],
] as const;

const resolveFixture = (path: string) => join(import.meta.dirname, '../fixtures/recordings', `${path}.ndjson.gz`);

const recordings = [
  ...galleryFaults.map(({ name }) => `faults/${name}`),
  'maintenance/node-maintenance',
  'maintenance/long-reboot',
  'basics/five-members',
];

/** Checks the screen of the newest sample at every size. */
function checkScreens(monitor: Monitor): void {
  const { host } = makeFakeHost(monitor, { now: () => monitor.latest?.at ?? 0, endpoints: [] });
  for (const [columns, rows] of sizes) {
    const frame = buildFrame(host, initialState, colorDisplay, columns, rows);
    const screen = renderScreenText(frame);
    const lines = screen.split('\n');
    expect(listMissingPanes(screen), screen).toEqual([]);
    expect(lines, screen).toHaveLength(rows);
    expect(screen).not.toContain('cannot be shown');
    // The headline and the impact are never cut.
    expect(lines.slice(0, 3).join('\n'), screen).not.toContain('~');
    const hasIncident = frame.view !== undefined && describeLastIncident(frame.view) !== undefined;
    if (columns >= 80) expect(/^past {2}\S/m.test(lines.slice(2, 4).join('\n')), screen).toBe(hasIncident);
    if (frame.diagnosis.do.length > 0) expect(screen).toMatch(/^do {4}\S/m);
  }
}

describe.each(recordings)('%s', (recording) => {
  test('shows four panes, the table at a fixed line and the first step in every state', async () => {
    const monitor = createMonitor({ windowSeconds: 60 });
    const states = new Set<string>();
    for await (const sample of readSamples(resolveFixture(recording))) {
      const view = monitor.push(sample);
      const { badge, goOn } = getDiagnosis(view);
      const state = [badge.label, goOn?.word, view.causes[0]?.cause, view.members.length].join();
      if (states.has(state)) continue;
      states.add(state);
      checkScreens(monitor);
    }
    checkScreens(monitor);
    expect(states.size).toBeGreaterThan(0);
  });
});
