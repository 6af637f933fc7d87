import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { judgeRun } from '../../lab/oracle/judge.ts';
import { judgePastRun } from '../../lab/oracle/late-opening.ts';
import { judgeSteadyFaults } from '../../lab/oracle/steady-faults.ts';

const fixtures = join(import.meta.dirname, '../fixtures/recordings');

/**
 * The wrong samples of each run, by fault and mistake. `npm run oracle -- DIR` prints them. Lower a count when you fix
 * a mistake, and never raise one.
 */
const knownMistakes: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'compound-faults/network': {
    'no-inbound: blames another member': 3,
    'replace: blames another member': 6,
    'packet-loss: blames another member': 2,
    'packet-loss: misses the fault': 5,
    'packet-loss: sends the first step to the wrong member': 1,
    'packet-loss: allows a drain during the fault': 2,
  },
  'compound-faults/network-retransmissions': {
    'replace: blames another member': 5,
  },
  'compound-faults/pairs-five': {
    'planned-reboot: hides a planned reboot': 1,
  },
  'compound-faults/resources': {
    'fsync-stalls: misses the fault': 1,
    'fsync-stalls: allows a drain during the fault': 1,
  },
  'single-faults/five-members': {
    'peer-firewall: allows a drain during the fault': 1,
  },
  'single-faults/reading-clients': {
    'slow-wal-write: misses the fault': 20,
    'slow-disk: reports a fault that is over': 2,
  },
  'single-faults/three-hosts': {
    'slow-disk: allows a drain during the fault': 4,
  },
  'single-faults/three-hosts-leader-faults': {
    'peer-firewall: sends the first step to the wrong member': 2,
  },
};

function countMistakes(errors: readonly string[]): Record<string, number> {
  const groups = Map.groupBy(errors, (error) => /\[(\S+) .*?] (.*?):/.exec(error)?.slice(1).join(': ') ?? error);
  return Object.fromEntries([...groups].map(([mistake, all]) => [mistake, all.length]));
}

const runs = globSync('{single,compound}-faults/*', { cwd: fixtures }).sort();

test.each(runs)('the first two lines have only the known mistakes in %s', async (run) => {
  const { samples, errors } = await judgeRun(join(fixtures, run));
  expect(countMistakes(errors), errors.join('\n')).toEqual(knownMistakes[run] ?? {});
  expect(samples).toBeGreaterThan(300);
});

test.each([
  ['single-faults/three-hosts', 'good'],
  ['single-faults/three-hosts', 'shared-bursts'],
  ['single-faults/three-hosts-leader-faults', 'shared'],
  ['single-faults/three-hosts-leader-faults', 'good-bursts'],
] as const)('the run %s has no other mistakes with the disk %s', async (run, disk) => {
  const { errors } = await judgeRun(join(fixtures, run), disk);
  expect(countMistakes(errors), errors.join('\n')).toEqual(knownMistakes[run] ?? {});
});

test('an etcdoc that opens a minute after each fault names it, and invents none', async () => {
  const { samples, errors, hasPassed } = await judgePastRun(
    join(import.meta.dirname, '../fixtures/recordings/ended-faults'),
  );
  expect(hasPassed, errors.join('\n')).toBe(true);
  expect(samples).toBeGreaterThanOrEqual(60);
});

test('a top that opens during a steady fault agrees with one that has watched it', async () => {
  const { samples, errors } = await judgeSteadyFaults(
    join(import.meta.dirname, '../fixtures/recordings/lasting-faults'),
  );
  expect(errors).toEqual([]);
  expect(samples).toBe(10);
});
