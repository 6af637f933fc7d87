import { openBenchLab, type Section } from './bench/bench-lab.ts';
import { defrag } from './bench/defrag.ts';
import { entries } from './bench/entries.ts';
import { type Figure, figureTable } from './bench/figure.ts';
import { firstFrame } from './bench/first-frame.ts';
import { hang } from './bench/hang.ts';
import { ink } from './bench/ink.ts';
import { keys } from './bench/keys.ts';
import { memory } from './bench/memory.ts';
import { nodes } from './bench/nodes.ts';
import { parse } from './bench/parse.ts';
import { quick } from './bench/quick.ts';
import { refresh } from './bench/refresh.ts';
import { requests } from './bench/requests.ts';
import { ring } from './bench/ring.ts';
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
  refresh,
  ink,
  ring,
  memory,
  writes,
  nodes,
  defrag,
  keys,
  entries,
};
const chosen = process.argv.slice(2);
const unknown = chosen.filter((name) => !(name in sections));
if (unknown.length > 0) {
  say(`no such figure: ${unknown.join(', ')}; there are ${Object.keys(sections).join(', ')}`);
  process.exit(2);
}

const lab = openBenchLab();
const figures: Figure[] = [];
try {
  for (const [name, measure] of Object.entries(sections)) {
    if (chosen.length > 0 && !chosen.includes(name)) continue;
    say(`Measuring ${name}`);
    for await (const figure of measure(lab)) figures.push(figure);
  }
} finally {
  await lab.close();
}
process.stdout.write(figureTable(figures));
process.exit();
