import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { listPrivateStrings } from '../../../lab/files/private-strings.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { openProgram } from '../../../lab/terminal/program.ts';
import {
  demoStartAt,
  getDemoCaption,
  getDemoPace,
  readDemoSamples,
  unpackDemoRecording,
} from '../../../src/cli/run/demo/playback.ts';
import { listForms } from '../../../src/model/core/message.ts';
import { defaultWindowSeconds } from '../../../src/model/core/option-values.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import { sumBy } from '../../../src/util/math.ts';
import { renderPlainScreen } from '../../ui/render.ts';

/** What the screen shows, and for how many seconds of playback. */
type PlaybackStep = {
  readonly view: ClusterView;
  readonly scene: string;
  readonly state: string;
  readonly seconds: number;
};

let playback: PlaybackStep[] = [];

beforeAll(async () => {
  const monitor = createMonitor({ windowSeconds: defaultWindowSeconds });
  const views = await Array.fromAsync(readDemoSamples(), (sample) => monitor.push(sample));
  playback = views
    .filter(({ at }) => at >= demoStartAt)
    .map((view, index, played) => {
      const { badge, goOn } = getDiagnosis(view);
      const causes = view.causes.filter(({ severity }) => severity !== 'info').map(({ cause }) => cause);
      return {
        view,
        scene: getDemoCaption(view.at)?.text.split('.')[0] ?? '',
        state: [badge.label, goOn?.word, ...causes].filter(Boolean).join(' '),
        seconds: ((played[index + 1]?.at ?? view.at) - view.at) / 1000 / getDemoPace(view.at),
      };
    });
});

const sumSeconds = (shown: readonly PlaybackStep[]) => sumBy(shown, ({ seconds }) => seconds);

test('the demo shows four scenes in order, each with its own cause and no other', () => {
  const scenes = [...Map.groupBy(playback, ({ scene }) => scene)];
  expect(scenes.map(([scene, shown]) => [scene, ...new Set(shown.map(({ state }) => state))])).toEqual([
    ['1/4 Healthy cluster', 'HEALTHY'],
    ['2/4 Slow disk', 'HEALTHY', 'DEGRADED slow-disk'],
    ['3/4 Runaway writer', 'HEALTHY', 'DEGRADED runaway-writer'],
    [
      '4/4 Rolling reboot',
      'HEALTHY',
      'MAINTENANCE WAIT',
      'MAINTENANCE GO',
      'MAINTENANCE WAIT planned-reboot',
      'HEALTHY DONE',
    ],
    ['The recording has ended', 'HEALTHY DONE'],
  ]);
});

test('the playback lasts about two minutes', () => {
  expect(Math.abs(sumSeconds(playback) - 120)).toBeLessThan(10);
});

test.each([
  ['slow-disk', 15, 25],
  ['runaway-writer', 15, 25],
  ['GO', 10, 30],
])('%s is on the screen for %i to %i seconds', (word, min, max) => {
  const seconds = sumSeconds(playback.filter(({ state }) => state.includes(word)));
  expect(seconds).toBeGreaterThan(min);
  expect(seconds).toBeLessThan(max);
});

test('the recording has no trace of the machine that made it', () => {
  const text = unpackDemoRecording().toString();
  expect([...listPrivateStrings(), 'etcdoc-lab', '"host"'].filter((word) => text.includes(word))).toEqual([]);
  expect(new Set(text.match(/https?:\/\/[^:/"]+/g))).toEqual(new Set(['https://127.0.0.1']));
  expect(text.match(/["\s(]\/(?!registry\/)[a-z][\w.-]*\/[\w./-]+/g)).toBeNull();
});

const host = { mode: 'replay', getDemoCaption } as const;

test('every caption is shown at 80 columns', () => {
  for (const [caption, shown] of Map.groupBy(playback, ({ view }) => getDemoCaption(view.at))) {
    const [banner] = renderPlainScreen(shown[0]?.view, { host }).split('\n');
    const sentences = caption ? listForms(caption).slice(0, 2) : [];
    expect(sentences.map((text) => ` DEMO RECORDING  ${text}`)).toContain(banner);
  }
});

test.each([
  [200, 60],
  [80, 24],
  [56, 9],
  [40, 6],
  [20, 2],
  [8, 1],
])('at %ix%i, the first line says DEMO and the screen fits', (columns, rows) => {
  for (const state of [{}, { overlay: { kind: 'help' } }, { zoomed: true }, { paused: 0 }] as const) {
    const lines = renderPlainScreen(playback[0]?.view, { columns, rows, host, state }).split('\n');
    expect(lines[0]).toMatch(/^ ?DEMO/);
    expect(lines.length).toBeLessThanOrEqual(rows);
  }
});

test('in a pipe, it prints a labeled report for each scene, ignores all settings and writes no file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-demo-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'broken.yaml'), '{');
  const env = { HOME: directory, ETCDOC_CONFIG: 'broken.yaml', ETCDCTL_CACERT: 'missing.crt' };
  const { code, stdout, stderr } = await runProgram(['demo'], { cwd: directory, env });
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toMatch(/^This is a recording, not your cluster\./);
  expect(stdout.split(/^== DEMO RECORDING .*\n/m).slice(1)).toEqual([
    expect.stringMatching(/^HEALTHY/),
    expect.stringMatching(/^DEGRADED.* cp-2 has a slow disk/),
    expect.stringMatching(/^DEGRADED.* label-sync writes/),
    expect.stringMatching(/\nNext: Uncordon cp-2\..*sudo etcdoc\n/s),
  ]);
  expect(readdirSync(directory)).toEqual(['broken.yaml']);
});

test('on a terminal, it opens on the healthy cluster, and after Ctrl-C says how to watch a real one', async () => {
  const terminal = await openProgram(['demo']);
  onTestFinished(() => terminal.close());
  await terminal.until((screen) => /^ DEMO RECORDING .*\n HEALTHY /.test(screen), 'the banner');
  terminal.send('\u0003');
  expect(await terminal.exited).toMatchObject({ code: 0 });
  await terminal.until((screen) => /sudo etcdoc\n.*etcdoc top --kubeconfig FILE/.test(screen), 'the next steps');
});
