import { expect, test } from 'vitest';
import { makePaneMember, makePaneReading, makePaneView, makeTrend } from '../panes/fixtures.ts';
import { replayUntil } from '../replay/replay.ts';
import { drawChart } from './drawn-chart.ts';

test("each follower has a strip, as measured by a real cluster's leader", async () => {
  const monitor = await replayUntil('../faults/slow-network', 120);
  const shown = monitor.latest ?? makePaneView([]);
  const { id = '', name } = shown.leader;
  const followers = shown.members.filter((one) => one.id !== id);
  const asked = { metric: 'peerRttP99', memberId: id, columns: 10, secondsPerColumn: 2 } as const;
  const newest = followers.map((one) => monitor.trend({ ...asked, peerId: one.id }).values.at(-1) ?? 0);
  expect(newest).toEqual(followers.map((one) => expect.closeTo(shown.rtt[id]?.[one.id]?.value ?? -1, 3)));
  expect(Math.max(...newest)).toBeGreaterThan(5 * Math.min(...newest));
  const [title, ...lines] = drawChart('round-trip', { view: shown, trend: monitor.trend });
  expect(title).toMatch(new RegExp(`RTT from ${name} +cp-\\d`));
  expect(lines.flatMap((line) => /^cp-\d/.exec(line) ?? [])).toEqual(followers.map(({ label }) => label));
});

test('a slow link between two followers is not hidden by the good links of the leader', () => {
  const slow = (id: string) => {
    const base = makePaneMember(id, id);
    return { ...base, readings: { ...base.readings, peerRttP99: makePaneReading(0.08, 'warning') } };
  };
  const shown = makePaneView([slow('a'), makePaneMember('b', 'b'), slow('c')], {
    rtt: { b: { a: makePaneReading(0.001), c: makePaneReading(0.001) } },
  });
  expect(drawChart('round-trip', { view: shown, trend: makeTrend([0.08]) })[0]).toMatch(/Peer RTT +a: 80 ms > /);
});
