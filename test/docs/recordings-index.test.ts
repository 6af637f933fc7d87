import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { catalogue } from '../../lab/faults/catalogue.ts';

const directory = join(import.meta.dirname, '../fixtures/recordings');
const [, ...sections] = readFileSync(join(directory, 'README.md'), 'utf8').split(/^## /m);
const index = new Map(sections.map((section) => [section.slice(0, section.indexOf('\n')), section]));

/** The recordings that need no row, because the table of faults describes them. */
const describedByFaults: Readonly<Record<string, readonly string[]>> = {
  basics: catalogue.flatMap(({ recording }) => recording?.name ?? []),
  faults: catalogue.map(({ name }) => name),
};

test('the index of the recordings has a section for each folder', () => {
  expect([...index.keys(), 'README.md'].sort()).toEqual(readdirSync(directory).sort());
});

// `ended-faults` is a single run.
test.each([...index].filter(([folder]) => folder !== 'ended-faults'))(
  'the index has a row for each recording in %s',
  (folder, section) => {
    const rows = [...section.matchAll(/^\| `(.+?)` \|/gm)].map(([, name]) => name);
    const names = readdirSync(join(directory, folder)).map((file) => file.replace('.ndjson.gz', ''));
    expect(rows.sort()).toEqual(names.filter((name) => !describedByFaults[folder]?.includes(name)).sort());
  },
);
