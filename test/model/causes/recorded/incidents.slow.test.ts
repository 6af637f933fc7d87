import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { incidents } from '../../../../lab/faults/catalogue.ts';
import { createCauseTracker, takeUntilRecovery } from '../../../../lab/faults/cause-tracker.ts';
import { readSamples } from '../../../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../../../src/model/monitor.ts';
import type { Cause } from '../../../../src/model/view/cause.ts';

const fixtures = join(import.meta.dirname, '../../../fixtures/recordings');
const recorded = new Set(readdirSync(join(fixtures, 'faults')));

/** Every cause that appears at any point in a recording of a real cluster. */
async function replayCauses(name: string): Promise<Cause[]> {
  const monitor = createMonitor({
    windowSeconds: 60,
    // The recorded machine had a slow disk even without a fault.
    thresholds: { metrics: { walFsyncP99: { warning: 0.06 }, backendCommitP99: { warning: 0.1 } } },
  });
  const causes: Cause[] = [];
  for await (const sample of readSamples(join(fixtures, 'basics', `${name}.ndjson.gz`)))
    causes.push(...monitor.push(sample).causes);
  return causes;
}

describe('the recording of a real cluster', () => {
  test.each<[string, readonly string[]]>([
    ['healthy-3', []],
    ['five-members', []],
    ['learner', []],
    ['slow-disk', ['slow-disk']],
    ['hung', ['member-hung']],
    ['quorum-lost-and-regained', ['quorum-lost']],
    ['nospace', ['quota-exhausted']],
    // The member returns within the time allowed for a restart.
    ['member-killed', []],
    ['rolling-upgrade-3.4-3.5', []],
  ])('%s has these causes above info: %s', async (name, wanted) => {
    const loud = (await replayCauses(name)).filter(({ severity }) => severity !== 'info');
    expect([...new Set(loud.map(({ cause }) => cause))]).toEqual(wanted);
  });

  test.each<[string, readonly string[]]>([
    ['member-killed', ['member-down', 'restart']],
    ['rolling-upgrade-3.4-3.5', ['member-down', 'upgrade-in-progress', 'restart']],
  ])('%s is reported as info: %s', async (name, wanted) => {
    expect([...new Set((await replayCauses(name)).map(({ cause }) => cause))]).toEqual(wanted);
  });
});

test.each([
  ['lost-quorum', ['critical quorum-lost']],
  ['one-way-partition', ['critical partition']],
  ['near-quota', ['warning quota-soon']],
])('in %s a few slow writes of the underlying disk are not an additional cause', async (name, wanted) => {
  const monitor = createMonitor({ windowSeconds: 60 });
  for await (const sample of takeUntilRecovery(readSamples(join(fixtures, 'faults', `${name}.ndjson.gz`))))
    monitor.push(sample);
  expect(monitor.latest?.causes.map(({ severity, cause }) => `${severity} ${cause}`)).toEqual(wanted);
});

describe('the recorded incident', () => {
  test('fixtures are complete, with enough of both kinds', () => {
    expect(incidents.filter(({ name }) => !recorded.has(`${name}.ndjson.gz`))).toEqual([]);
    expect(incidents.filter(({ expected }) => expected.cause !== undefined).length).toBeGreaterThanOrEqual(16);
    expect(incidents.filter(({ expected }) => expected.cause === undefined).length).toBeGreaterThanOrEqual(8);
  });
  test.each(incidents)('$name: $expected.cause', async ({ name, expected }) => {
    const evidence = new Set<string>();
    const watched = createCauseTracker(expected);
    for await (const sample of takeUntilRecovery(readSamples(join(fixtures, 'faults', `${name}.ndjson.gz`)))) {
      watched.push(sample);
      for (const named of watched.latest()?.causes ?? [])
        if (named.cause === expected.cause) for (const item of named.evidence) evidence.add(item);
    }
    if (expected.cause !== undefined) expect([...evidence].join('; ')).toMatch(/\d/);
    expect(watched.getDetection()).toMatchObject({ first: expected.cause, falseAlarms: [] });
  });
});

test('large reads stay the cause between two slow lists', async () => {
  const monitor = createMonitor({ windowSeconds: 60 });
  let timeline = '';
  for await (const sample of readSamples(join(fixtures, 'faults/large-reads.ndjson.gz')))
    timeline += monitor.push(sample).causes.some(({ cause }) => cause === 'overload') ? '#' : '.';
  expect(timeline).toMatch(/^\.+#{10,}\.+$/);
});
