import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type AppliedFault, readTruth, runFiles } from '../../lab/oracle/truth.ts';
import { watchSamples } from '../../lab/samples/watch-recording.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';

const fixtures = join(import.meta.dirname, '../fixtures/recordings');

/** In these runs, each fault has ended before the next one begins. */
const runs = [
  ...readdirSync(join(fixtures, 'single-faults')).map((run) => `single-faults/${run}`),
  ...['failpoints', 'network', 'network-retransmissions', 'resources'].map((run) => `compound-faults/${run}`),
];

const harmlessKinds: readonly AppliedFault['kind'][] = ['planned-reboot', 'move-leader', 'replace'];

/** A member whose clients keep it from stopping is away for longer than a restart is excused. */
const isHarmless = ({ kind, startedAt, recoveredAt }: AppliedFault) =>
  kind === 'restart' ? recoveredAt - startedAt < 15_000 : harmlessKinds.includes(kind);

test.each(runs)('a daemon pages at most twice for each fault of %s, and only while it lasts', async (run) => {
  const { faults, hasPeerProxies } = readTruth(join(fixtures, run));
  const watched = await watchSamples(readSamples(join(fixtures, run, runFiles.recording)), 'daemon');
  // The disks are really modest, and the proxies really delay etcd's probes.
  const pages = watched.pages.filter(
    ({ alert }) => alert.group !== 'baseline' && !(hasPeerProxies && alert.first.alert.check === 'peer-rtt-p99'),
  );
  // The first sample after a fault still measures its last seconds.
  const isDuring = ({ startedAt, recoveredAt }: AppliedFault, at: number) =>
    at >= startedAt && at <= recoveredAt + 5_000;
  const stray = pages.filter(({ at }) => !faults.some((fault) => isDuring(fault, at)));
  expect(stray.map(({ alert }) => alert.first.alert.key)).toEqual([]);
  for (const fault of faults) {
    // Alertmanager sends one notification for each group and severity.
    const groups = pages.filter(({ at }) => isDuring(fault, at)).map(({ alert }) => `${alert.group} ${alert.severity}`);
    expect(new Set(groups).size, fault.kind).toBeLessThanOrEqual(isHarmless(fault) ? 0 : 2);
    if (fault.kind === 'quorum-lost' || fault.kind === 'nospace') expect(groups).toContain('outage critical');
  }
  expect(pages.length).toBeGreaterThan(2);
});
