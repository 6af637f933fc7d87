import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { runProgram } from '../../lab/program/program.ts';
import { shortenNamesInText } from '../../src/model/view/short-names.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-story-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** The start of a long recording is enough, and keeps this test cheap. */
const maxLines = 200;

const run = async (...args: string[]) => (await runProgram(args)).stdout;
const unwrap = (text: string) => text.replace(/\s+/g, '');

test.each(globSync('test/**/*.ndjson.gz'))('top, check, report and inspect agree on %s', async (recording) => {
  const file = join(directory, 'part.ndjson');
  const lines = gunzipSync(readFileSync(recording)).toString().trimEnd().split('\n').slice(0, maxLines);
  writeFileSync(file, `${lines.join('\n')}\n`);
  const output = await run('top', '-b', '-o', 'ndjson', '--replay', file);
  const frames = output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  // Different windows or delays would show next to a change of the state.
  const edges = frames.filter(({ diagnosis }, index) =>
    [frames[index - 1], frames[index + 1]].some((other) => other && other.diagnosis.badge !== diagnosis.badge),
  );
  const [frame] = await fc.sample(fc.noBias(fc.constantFrom(...edges, frames.at(-1))), { numRuns: 1 });
  const last = lines.findIndex((line) => JSON.parse(line).sample?.at === Date.parse(frame.at));
  writeFileSync(file, `${lines.slice(0, last + 1).join('\n')}\n`);

  const { badge, headline } = frame.diagnosis;
  const members = frame.members.map(({ name }: { name: string }) => ({ sample: { name: name ?? '' } }));
  const cause = unwrap(shortenNamesInText(headline, { members }));
  const [check, report, inspect] = await Promise.all([
    run('check', '--replay', file),
    run('report', file),
    run('inspect', file),
  ]);
  expect(check.split('\n')[0]).toMatch(new RegExp(`^${badge}\\b|: ${badge}\\.`));
  // Without a problem, check can say instead that it has measured no rates yet.
  if (badge !== 'HEALTHY') expect(unwrap(check.split('\n\n')[0] ?? '')).toContain(cause);
  expect(unwrap(report)).toContain(unwrap(`At the end: ${badge}. ${cause}`));
  expect(unwrap(inspect.split('\n\n')[0] ?? '')).toContain(unwrap(`${badge}. ${cause}`));
});
