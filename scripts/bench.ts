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

// Measures the executable on terminals of its own, against real clusters. Names of sections as arguments choose some of them.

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
const named = process.argv.slice(2);
const chosen = named.length > 0 ? named : Object.keys(sections).filter((name) => !optional.includes(name));
const unknown = chosen.filter((name) => !(name in sections));
if (unknown.length > 0) {
  say(`no such section: ${unknown.join(', ')}; there are ${Object.keys(sections).join(', ')}`);
  process.exit(2);
}

const lab = openBenchLab();
const figures: Figure[] = [];
for (const [name, measure] of Object.entries(sections)) {
  if (!chosen.includes(name)) continue;
  say(`Measuring ${name}`);
  const startedAt = performance.now();
  try {
    for await (const figure of measure(lab)) figures.push(figure);
    say(`  ${name} took ${((performance.now() - startedAt) / 1000).toFixed(0)} s`);
  } catch (error) {
    // One failure must not discard the figures of the other sections.
    console.error(error);
    figures.push({ what: `section ${name}`, unit: '', values: [], note: 'failed' });
    process.exitCode = 1;
    await lab.close();
  }
}
await lab.close();
process.stdout.write(figureTable(figures));
process.exit();
