import { expect, test } from 'vitest';
import {
  catalogue,
  demoFaults,
  findByName,
  galleryFaults,
  incidents,
  listNames,
  selectByName,
} from '../../lab/faults/catalogue.ts';

test('each name and alias belongs to one fault', () => {
  const names = catalogue.flatMap(listNames);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test('the demo accepts the faults that the README names', () => {
  const selected = selectByName(demoFaults, ['slow-disk', 'kill', 'pause', 'nospace', 'runaway']);
  expect(selected.map(({ name }) => name)).toEqual(['slow-disk-follower', 'crash', 'hang', 'nospace', 'runaway']);
});

test('a reported fault runs both in the gallery and as an incident', () => {
  const reported = catalogue.filter(({ reports }) => reports !== undefined);
  expect(reported).not.toEqual([]);
  expect(galleryFaults).toEqual(expect.arrayContaining(reported));
  expect(incidents).toEqual(expect.arrayContaining(reported));
});

test('an empty name list selects every candidate', () => {
  expect(selectByName(incidents, [])).toEqual(incidents);
});

test('a name outside the candidates is rejected with the valid names', () => {
  expect(() => findByName(demoFaults, 'lost-quorum')).toThrow(/"lost-quorum"; use one of crash\|kill\|killed, /);
});
