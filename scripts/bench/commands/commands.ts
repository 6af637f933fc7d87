import { rmSync } from 'node:fs';
import { sumBy } from '../../../src/util/math.ts';
import { keepDataInMemory } from '../../shared/data-in-memory.ts';
import { step } from '../../shared/steps.ts';
import { baseline, type Executables, prepareExecutables } from '../baseline.ts';
import { type BenchLab, buildTopFlags } from '../bench-lab.ts';
import { runToExit } from '../measure-run.ts';
import type { Measurement } from '../measurement.ts';
import { openProbe } from '../probe.ts';
import { type Case, listCases } from './cases.ts';
import { createInputs, type Inputs } from './inputs.ts';

type Run = Awaited<ReturnType<typeof runToExit>>;

/** Times every command beside the baseline and its peer, on inputs of the usual size and of ten times that. */
export async function* benchCommands(lab: BenchLab): AsyncGenerator<Measurement> {
  const files = await prepareExecutables();
  await lab.close();
  keepDataInMemory();
  for (const scale of [1, 10]) {
    await using inputs = await createInputs(scale);
    const addScale = (measurement: Measurement) => ({ ...measurement, label: `${scale}x ${measurement.label}` });
    for await (const measurement of measureViews(files, inputs)) yield addScale(measurement);
    for (const one of listCases(inputs))
      yield addScale(await step(`  ${one.label}`, () => measureCase(files, one, inputs.output)));
  }
}

/** Short commands are repeated for this long, because CPU time is counted in steps of 10 ms. */
const minSeconds = 3;

async function measureCase({ current, old }: Executables, { label, args, peer }: Case, output: string) {
  const programs = [
    { name: 'wall/CPU s/MB', command: [current, ...args] },
    { name: baseline.version, command: [old, ...args] },
    ...(peer ? [{ name: peer[0].replace(/.*\//, ''), command: peer }] : []),
  ].map((program) => ({ ...program, runs: [] as Run[] }));
  // The programs take turns, so that a change in the speed of the machine affects them alike.
  for (const end = performance.now() + minSeconds * 1000; performance.now() < end;)
    for (const {
      command: [file = '', ...words],
      runs,
    } of programs) {
      rmSync(output, { force: true });
      const run = await runToExit(file, words);
      // The exit code is often a verdict, but 2 means that the command did not run.
      if (run.code === 2 || run.code === null) throw new Error(`${file} ${words.join(' ')}: exit code ${run.code}`);
      runs.push(run);
    }
  const note = programs.map(({ name, runs }) => `${name} ${formatRuns(runs)}`).join('; ');
  return { label, unit: 's', values: programs[0]?.runs.map(({ seconds }) => seconds) ?? [], note };
}

function formatRuns(runs: readonly Run[]): string {
  const mean = (field: 'seconds' | 'cpuSeconds') => (sumBy(runs, (run) => run[field]) / runs.length).toPrecision(3);
  const codes = [...new Set(runs.map(({ code }) => code))].filter((code) => code !== 0);
  const peak = Math.max(...runs.map((run) => run.peak || 0)).toFixed(0);
  return `${mean('seconds')}/${mean('cpuSeconds')}/${peak}${codes.map((code) => `, exit ${code}`).join('')}`;
}

/** The time to the first data, and to the content of the log view and of the readers. */
async function* measureViews(files: Executables, { cluster, recording }: Inputs): AsyncGenerator<Measurement> {
  const screens = { top: buildTopFlags(cluster), 'top --replay': ['--replay', recording] };
  for (const [label, args] of Object.entries(screens)) {
    const times = { current: [] as number[], old: [] as number[] };
    for (let run = 0; run < 3; run += 1)
      for (const name of ['current', 'old'] as const) {
        await using probe = openProbe(['top', ...args], { file: files[name] });
        times[name].push((await probe.waitFor(/leader changes/)) / 1000);
      }
    const note = `${baseline.version} ${times.old.toSorted((a, b) => a - b)[1]?.toPrecision(3)}`;
    yield { label: `${label}, first data`, unit: 's', values: times.current, note };
  }
  for (const { label, key, content } of keyViews) {
    await using probe = openProbe(['top', ...buildTopFlags(cluster)], { file: files.current });
    await probe.waitFor(/leader changes/);
    const pressedAt = await probe.waitFor(/leader changes/);
    probe.send(key);
    const seconds = ((await probe.waitFor(content, 60_000)) - pressedAt) / 1000;
    yield { label, unit: 's', values: [seconds], note: `${probe.memory().peak.toFixed(0)} MB` };
  }
}

const keyViews = [
  { label: 'top, the log view', key: 'E', content: /trace\[/ },
  { label: 'top, the readers', key: 'W', content: /Top readers/ },
];
