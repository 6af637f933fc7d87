import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { judgeRun } from '../../lab/oracle/judge.ts';
import { judgePastRun } from '../../lab/oracle/late-opening.ts';
import { judgeSteadyFaults } from '../../lab/oracle/steady-faults.ts';

const directory = join(import.meta.dirname, '../fixtures/oracle');

test.each(readdirSync(directory))('the first two lines are true throughout the run on %s', async (run) => {
  const { samples, errors } = await judgeRun(join(directory, run));
  expect(errors).toEqual([]);
  expect(samples).toBeGreaterThan(500);
});

test.each([
  ['three-hosts', 'good'],
  ['three-hosts', 'shared-bursts'],
  ['three-hosts-leader-faults', 'shared'],
  ['three-hosts-leader-faults', 'good-bursts'],
] as const)('the first two lines are true throughout the run on %s with the disk %s', async (run, disk) => {
  const { errors } = await judgeRun(join(directory, run), disk);
  expect(errors).toEqual([]);
});

const wider = join(import.meta.dirname, '../fixtures/oracle-wider');

test.each(readdirSync(wider))('the run %s has few mistakes, and no harmful one', async (run) => {
  const { samples, errors, hasPassed } = await judgeRun(join(wider, run));
  expect(hasPassed, errors.join('\n')).toBe(true);
  expect(samples).toBeGreaterThan(300);
});

test('an etcdoc that opens a minute after each fault names it, and invents none', async () => {
  const { samples, errors, hasPassed } = await judgePastRun(join(import.meta.dirname, '../fixtures/oracle-past'));
  expect(hasPassed, errors.join('\n')).toBe(true);
  expect(samples).toBeGreaterThanOrEqual(30);
});

test('a top that opens during a steady fault agrees with one that has watched it', async () => {
  const { samples, errors } = await judgeSteadyFaults(join(import.meta.dirname, '../fixtures/oracle-steady'));
  expect(errors).toEqual([]);
  expect(samples).toBe(10);
});
