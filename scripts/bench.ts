import { openBenchLab, type Section } from './bench/bench-lab.ts';
import { bytes } from './bench/bytes.ts';
import { cpu } from './bench/cpu.ts';
import { defrag } from './bench/defrag.ts';
import { entries } from './bench/entries.ts';
import { type Figure, figureTable } from './bench/figure.ts';
import { firstFrame } from './bench/first-frame.ts';
import { hang } from './bench/hang.ts';
import { ink } from './bench/ink.ts';
import { keys } from './bench/keys.ts';
import { members } from './bench/members.ts';
import { memory, memoryHour } from './bench/memory.ts';
import { nodes } from './bench/nodes.ts';
import { parse } from './bench/parse.ts';
import { quick } from './bench/quick.ts';
import { replay } from './bench/replay.ts';
import { requests } from './bench/requests.ts';
import { seek } from './bench/seek.ts';
import { start } from './bench/start.ts';
import { writes } from './bench/writes.ts';
import { say } from './steps.ts';

// Benchmarks the executable in pseudo-terminals against real clusters. Arguments select sections by name.

const sections: Readonly<Record<string, Section>> = {
  start,
  quick,
  parse,
  'first-frame': firstFrame,
  hang,
  requests,
  bytes,
  cpu,
  members,
  memory,
  'memory-hour': memoryHour,
  replay,
  seek,
  ink,
  writes,
  nodes,
  defrag,
  keys,
  entries,
};
/** These sections run only when they are named. */
const optional = ['memory-hour'];
const requested = process.argv.slice(2);
const selected = requested.length > 0 ? requested : Object.keys(sections).filter((name) => !optional.includes(name));
const unknown = selected.filter((name) => !(name in sections));
if (unknown.length > 0) {
  say(`no such section: ${unknown.join(', ')}; there are ${Object.keys(sections).join(', ')}`);
  process.exit(2);
}

const lab = openBenchLab();
const measurements: Figure[] = [];
for (const [name, measure] of Object.entries(sections)) {
  if (!selected.includes(name)) continue;
  say(`Measuring ${name}`);
  const startedAt = performance.now();
  try {
    for await (const measurement of measure(lab)) measurements.push(measurement);
    say(`  ${name} took ${((performance.now() - startedAt) / 1000).toFixed(0)} s`);
  } catch (error) {
    // One failure must not discard the results of the other sections.
    console.error(error);
    measurements.push({ what: `section ${name}`, unit: '', values: [], note: 'failed' });
    process.exitCode = 1;
    await lab.close();
  }
}
await lab.close();
process.stdout.write(figureTable(measurements));
process.exit();
