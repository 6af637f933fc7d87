import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

const directory = join(import.meta.dirname, '../fixtures/recordings/basics');

/** The view after each sample of a recording of a real cluster, oldest first. */
async function replayViews(name: string): Promise<ClusterView[]> {
  const monitor = createMonitor({ windowSeconds: 60 });
  const views: ClusterView[] = [];
  for await (const sample of readSamples(join(directory, `${name}.ndjson.gz`))) views.push(monitor.push(sample));
  return views;
}

/** The event log without the members' names, oldest first. */
const formatEventLog = (views: readonly ClusterView[]) =>
  (views.at(-1)?.events ?? []).map(({ kind, text }) => `${kind} ${text}`).reverse();

/** The selected value of each view, without consecutive duplicates. */
const listChanges = <T>(views: readonly ClusterView[], of: (view: ClusterView) => T) =>
  views.map(of).filter((value, at, all) => at === 0 || value !== all[at - 1]);

describe('a real cluster', () => {
  test('that is healthy reports nothing', async () => {
    const views = await replayViews('healthy-3');
    expect(formatEventLog(views)).toEqual([expect.stringMatching(/^INFO etcdoc started: 3 members/)]);
    expect(views.flatMap(({ findings }) => findings)).toEqual([]);
  });

  test('loses and regains a member', async () => {
    const views = await replayViews('member-killed');
    expect(listChanges(views, ({ quorum }) => quorum.canLose)).toEqual([1, 0, 1]);
    expect(listChanges(views, ({ quorum }) => quorum.state)).toEqual(['ok']);
    expect(formatEventLog(views)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^CRIT unreachable: /),
        'INFO restarted',
        expect.stringMatching(/^OK reachable again after \d+s$/),
      ]),
    );
  });

  test('has a frozen member', async () => {
    const views = await replayViews('hung');
    const words = listChanges(views, ({ members }) =>
      members
        .map(({ health }) => health)
        .sort()
        .join(' '),
    );
    expect(words).toContain('HUNG ok ok');
    expect(words.join(' ')).not.toContain('DOWN');
  });

  test('loses its quorum and regains it', async () => {
    const views = await replayViews('quorum-lost-and-regained');
    const states = listChanges(views, ({ quorum }) => quorum.state).filter((state) => state !== 'unknown');
    expect(states).toEqual(['ok', 'lost', 'ok']);
    const events = views.at(-1)?.events ?? [];
    const lost = events.find(({ text }) => text.startsWith('quorum lost'))?.at ?? Number.NaN;
    const regained = events.find(({ text }) => text.startsWith('quorum restored'))?.at ?? Number.NaN;
    expect(regained).toBeGreaterThan(lost);
    expect(events.filter(({ kind, at }) => kind === 'OK' && at >= lost && at < regained)).toEqual([]);
  });

  test('raises NOSPACE and has it disarmed', async () => {
    const views = await replayViews('nospace');
    expect(listChanges(views, ({ alarms }) => alarms.length > 0)).toEqual([false, true, false]);
    expect(formatEventLog(views)).toContain('OK alarm NOSPACE is disarmed');
  });

  test('has one slow disk', async () => {
    const views = await replayViews('slow-disk');
    expect(views.at(-1)?.members.filter(({ health }) => health === 'SLOW')).toHaveLength(1);
    expect(views.at(-1)?.findings.map(({ check }) => check)).toContain('wal-fsync-p99');
  });

  test('gets a learner that is promoted', async () => {
    const views = await replayViews('learner');
    expect(listChanges(views, ({ quorum }) => quorum.voters)).toEqual([3, 4]);
    expect(formatEventLog(views)).toContain('INFO was promoted from learner to voter');
  });

  test('is upgraded member by member', async () => {
    const views = await replayViews('rolling-upgrade-3.4-3.5');
    const restarts = formatEventLog(views).filter((line) => /^INFO restarted \(3\.4\.\d+ -> 3\.5\.\d+\)$/.test(line));
    expect(restarts).toHaveLength(3);
    expect(views.at(-1)?.versions).toHaveLength(1);
    expect(views.at(-1)?.leader.changes).toBeGreaterThan(0);
  });

  test.each(['member-killed', 'rolling-upgrade-3.4-3.5', 'quorum-lost-and-regained'])(
    'shows no spike or negative value on restart: %s',
    async (name) => {
      const rates = (await replayViews(name)).flatMap(({ members }) =>
        members.flatMap(({ readings }) => [
          readings.putsPerSecond.value ?? 0,
          readings.proposalsCommittedPerSecond.value ?? 0,
          readings.proposalsAppliedPerSecond.value ?? 0,
        ]),
      );
      expect(Math.min(...rates)).toBeGreaterThanOrEqual(0);
      expect(Math.max(...rates)).toBeLessThan(500);
    },
  );
});
