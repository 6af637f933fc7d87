import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { removeAtExit } from '../../lab/children.ts';
import { labIgnoredReasons } from '../../lab/cluster/ignored-reasons.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor, type Monitor, screenOptions } from '../../src/model/monitor.ts';
import type { ServerLogPage } from '../../src/model/view/server-log.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { bundleOptions } from '../build/program-options.ts';
import type { Appearance, Screen } from './canvas.ts';
import type { paintScreen } from './paint-screen.tsx';
import { captureScreen } from './screen-svg.ts';
import type { Size } from './top.ts';

/** `monitor` holds the history up to `view`, until the next sample is requested. */
export type ReplayStep = { readonly monitor: Monitor; readonly view: ClusterView };

export async function* replayRecording(file: string): AsyncGenerator<ReplayStep> {
  const monitor = createMonitor({ ...screenOptions, ignoredReasons: labIgnoredReasons });
  for await (const sample of readSamples(file)) yield { monitor, view: monitor.push(sample) };
}

let painter: Promise<typeof paintScreen> | undefined;

/** Draws the monitor's newest sample with the current source code, and returns the cells and text of a terminal. */
export async function captureMonitor(
  monitor: Monitor,
  size: Size,
  theme: Appearance['theme'],
  log?: ServerLogPage,
): Promise<{ screen: Screen; text: string }> {
  painter ??= loadPainter();
  const terminal = openTerminal('printf', ['%s', (await painter)(monitor, size, theme, log)], size);
  await terminal.exited;
  const captured = { screen: captureScreen(terminal, size.columns, size.rows), text: terminal.screen() };
  await terminal.close();
  return captured;
}

/** Node.js cannot import JSX, so the painter is bundled like the program. */
async function loadPainter(): Promise<typeof paintScreen> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-picture-'));
  removeAtExit(directory);
  const outfile = join(directory, 'paint-screen.mjs');
  const banner = { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" };
  await build({ ...bundleOptions, banner, outfile, entryPoints: [join(import.meta.dirname, 'paint-screen.tsx')] });
  return (await import(outfile)).paintScreen;
}
