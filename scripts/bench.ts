import { openBenchLab, type Section } from './bench/bench-lab.ts';
import { benchBytes } from './bench/bytes.ts';
import { benchCpu } from './bench/cpu.ts';
import { benchDefrag } from './bench/defrag.ts';
import { benchDrain } from './bench/drain.ts';
import { benchEntries } from './bench/entries.ts';
import { benchFirstFrame } from './bench/first-frame.ts';
import { benchHang } from './bench/hang.ts';
import { benchInk } from './bench/ink.ts';
import { benchKeys } from './bench/keys.ts';
import { benchLookBack } from './bench/look-back.ts';
import { type Measurement, renderMeasurements } from './bench/measurement.ts';
import { benchMembers } from './bench/members.ts';
import { benchMemory, benchMemoryHour } from './bench/memory.ts';
import { benchNodes } from './bench/nodes.ts';
import { benchParse } from './bench/parse.ts';
import { benchQuick } from './bench/quick.ts';
import { benchReplay } from './bench/replay.ts';
import { benchRequests } from './bench/requests.ts';
import { benchRescue } from './bench/rescue.ts';
import { benchSeek } from './bench/seek.ts';
import { benchStart } from './bench/start.ts';
import { benchWrites } from './bench/writes.ts';
import { printStatus } from './steps.ts';

// Benchmarks the executable in pseudo-terminals against real clusters. Arguments select sections by name.

const sections: Readonly<Record<string, Section>> = {
  start: benchStart,
  quick: benchQuick,
  parse: benchParse,
  'first-frame': benchFirstFrame,
  'look-back': benchLookBack,
  hang: benchHang,
  requests: benchRequests,
  bytes: benchBytes,
  cpu: benchCpu,
  members: benchMembers,
  memory: benchMemory,
  'memory-hour': benchMemoryHour,
  replay: benchReplay,
  seek: benchSeek,
  ink: benchInk,
  writes: benchWrites,
  nodes: benchNodes,
  defrag: benchDefrag,
  drain: benchDrain,
  rescue: benchRescue,
  keys: benchKeys,
  entries: benchEntries,
};
/** These sections run only when they are named. */
const optional = ['memory-hour'];
const requested = process.argv.slice(2);
const selected = requested.length > 0 ? requested : Object.keys(sections).filter((name) => !optional.includes(name));
const unknown = selected.filter((name) => !(name in sections));
if (unknown.length > 0) {
  printStatus(`no such section: ${unknown.join(', ')}; there are ${Object.keys(sections).join(', ')}`);
  process.exit(2);
}

const lab = openBenchLab();
const measurements: Measurement[] = [];
for (const [name, measure] of Object.entries(sections)) {
  if (!selected.includes(name)) continue;
  printStatus(`Measuring ${name}`);
  const startedAt = performance.now();
  try {
    for await (const measurement of measure(lab)) measurements.push(measurement);
    printStatus(`  ${name} took ${((performance.now() - startedAt) / 1000).toFixed(0)} s`);
  } catch (error) {
    // One failure must not discard the results of the other sections.
    console.error(error);
    measurements.push({ label: `section ${name}`, unit: '', values: [], note: 'failed' });
    process.exitCode = 1;
    await lab.close();
  }
}
await lab.close();
process.stdout.write(renderMeasurements(measurements));
process.exit();
