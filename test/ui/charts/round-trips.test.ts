import { expect, test } from 'vitest';
import { charts } from '../../../src/ui/charts/charts.ts';
import { member, reading, screen, stage, trendOf, view } from '../panes/stage.ts';
import { playTo } from '../replay/replay.ts';

const look = { glyphs: 'braille', colors: '256' } as const;

test('each follower has a line of its own, as the leader of a real cluster measured it', async () => {
  const monitor = await playTo('../incidents/slow-network', 120);
  const shown = monitor.latest ?? view([]);
  const { id = '', name } = shown.leader;
  const followers = shown.members.filter((one) => one.id !== id);
  const asked = { metric: 'peerRttP99', memberId: id, columns: 10, secondsPerColumn: 2 } as const;
  const newest = followers.map((one) => monitor.trend({ ...asked, peerId: one.id }).values.at(-1) ?? 0);
  expect(newest).toEqual(followers.map((one) => expect.closeTo(shown.rtt[id]?.[one.id]?.value ?? -1, 3)));
  expect(Math.max(...newest)).toBeGreaterThan(10 * Math.min(...newest));
  const lines = screen(charts['round-trip'].draw(stage({ view: shown, trend: monitor.trend, rows: 12, look })));
  expect(lines).toMatch(new RegExp(`^RTT from ${name} +cp-\\d now \\d+ ms +others \\d`));
  expect(lines).toMatch(new RegExp(`-6m +${followers.map(({ label }) => `── ${label}`).join(' +')} +now$`));
});

test('a slow link between two followers is not hidden by the good links of the leader', () => {
  const slow = (id: string) => {
    const base = member(id, id);
    return { ...base, readings: { ...base.readings, peerRttP99: reading(0.08, 'warning') } };
  };
  const shown = view([slow('a'), member('b', 'b'), slow('c')], {
    rtt: { b: { a: reading(0.001), c: reading(0.001) } },
  });
  const lines = charts['round-trip'].draw(stage({ view: shown, trend: trendOf([0.08]), rows: 12, look }));
  expect(screen(lines)).toMatch(/^highest RTT +a now 80\.0 ms/);
});
