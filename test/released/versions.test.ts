import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { recordNames } from '../../lab/contract/records.ts';

const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'));
const sortNewestFirst = (versions: Iterable<string>) =>
  [...versions].sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));
const recorded = sortNewestFirst(new Set(recordNames.map((name) => name.replace(/\+.*/, ''))));

test('the version in package.json is the newest recorded release', () => {
  expect(readJson('package.json').version, 'Only `npm run release` changes the version').toBe(recorded[0]);
});

test('the changelog has a section for each of the newest releases, below an optional Unreleased', () => {
  const sections = readFileSync('CHANGELOG.md', 'utf8').match(/(?<=^## ).*/gm) ?? [];
  const released = sections[0] === 'Unreleased' ? sections.slice(1) : sections;
  expect(released).toEqual(recorded.slice(0, Math.max(1, released.length)));
});

test('exactly the recorded releases have hashes', () => {
  expect(sortNewestFirst(Object.keys(readJson('scripts/release/released-versions.json')))).toEqual(recorded);
});
