import { printStatus } from '../shared/steps.ts';
import { openBenchLab, type Section } from './bench-lab.ts';
import { benchBytes } from './bytes.ts';
import { benchCommands } from './commands/commands.ts';
import { benchCpu } from './cpu.ts';
import { benchDefrag } from './defrag.ts';
import { benchDetection } from './detection.ts';
import { benchDrain } from './drain.ts';
import { benchEntries } from './entries.ts';
import { benchFirstFrame } from './first-frame.ts';
import { benchHang } from './hang.ts';
import { benchInk } from './ink.ts';
import { benchKeys } from './keys.ts';
import { benchLookBack } from './look-back.ts';
import { type Measurement, renderMeasurements } from './measurement.ts';
import { benchMembers } from './members.ts';
import { benchMemory, benchMemoryFaults, benchMemoryHour } from './memory.ts';
import { benchNodes } from './nodes.ts';
import { benchParse } from './parse.ts';
import { benchQuick } from './quick.ts';
import { benchReplay } from './replay.ts';
import { benchRequests } from './requests.ts';
import { benchRescue } from './rescue.ts';
import { benchSeek } from './seek.ts';
import { benchStart } from './start.ts';
import { benchWrites } from './writes.ts';

// Benchmarks the executable in pseudo-terminals against real clusters. Arguments select sections by name.

const sections: Readonly<Record<string, Section>> = {
  start: benchStart,
  quick: benchQuick,
  parse: benchParse,
  'first-frame': benchFirstFrame,
  'look-back': benchLookBack,
  hang: benchHang,
  detection: benchDetection,
  requests: benchRequests,
  bytes: benchBytes,
  cpu: benchCpu,
  members: benchMembers,
  memory: benchMemory,
  'memory-hour': benchMemoryHour,
  'memory-faults': benchMemoryFaults,
  commands: benchCommands,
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
const optional = ['memory-hour', 'memory-faults', 'commands'];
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
