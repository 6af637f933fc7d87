import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { selectByName } from '../../lab/faults/catalogue.ts';
import { buildIfStale } from '../build/fresh-build.ts';
import { parseOrExit, printStatus } from '../shared/steps.ts';
import { type DrawnPicture, drawOpening, drawPicture } from './draw-scene.ts';
import { recordScenes } from './record-scenes.ts';
import { afterOutage, scenes } from './scenes.ts';

// Records real clusters under a load like that of Kubernetes, and draws the README's pictures from the recordings.
// All scenes together take about ten minutes. They need strace, a C compiler and an idle machine.
// npm run picture -- [slow-disk] [writers] [laptop] [maintenance] [--redraw] [--recordings DIR] [--out DIR]
// --redraw draws the saved recordings again, which takes seconds.
// The exit code is 1 if a scene failed or a picture shows a problem that its scene did not cause.

const root = join(import.meta.dirname, '../..');
const { values, selected } = parseOrExit('picture', () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      redraw: { type: 'boolean', default: false },
      recordings: { type: 'string', default: join(root, '.cache/pictures') },
      out: { type: 'string', default: join(root, 'docs') },
    },
  });
  return { values, selected: selectByName(scenes, positionals) };
});

if (!values.redraw) await buildIfStale();
const recorded = values.redraw ? selected : await recordScenes(selected, values.recordings);
let hasFailed = recorded.length < selected.length;
mkdirSync(values.out, { recursive: true });
for (const scene of recorded)
  for (const picture of scene.pictures) save(picture.file, await drawPicture(scene, picture, values.recordings));
save(afterOutage.file, await drawOpening(afterOutage));
process.exit(hasFailed ? 1 : 0);

function save(name: string, { svg, flaws }: DrawnPicture): void {
  const file = join(values.out, name);
  writeFileSync(file, svg);
  printStatus(`wrote ${file}, ${Math.round(svg.length / 1000)} kB`);
  for (const flaw of flaws) printStatus(`  record it again, because it shows ${flaw}`);
  hasFailed ||= flaws.length > 0;
}
