import stringWidth from 'string-width';
import { describe, expect, test } from 'vitest';
import { renderReplayScreen, replayUntil } from './replay.ts';

type Moment = {
  readonly recording: string;
  /** Seconds after the first sample. */
  readonly at: number;
  readonly moment: string;
  /** Text that must be visible at both 80x24 and 120x40. */
  readonly says: readonly RegExp[];
};

const moments: readonly Moment[] = [
  {
    recording: 'healthy-3',
    at: 19,
    moment: 'well',
    says: [/^ HEALTHY {2}3\/3 members up/, /Keep all members up for \d/],
  },
  {
    recording: 'slow-disk',
    at: 34,
    moment: 'slow',
    says: [
      /^ DEGRADED {2}cp-2 has a slow disk/,
      /^▲ cp-2 .*\d+ ms!/m,
      /^do +(1\. )?On cp-2: *\n +etcdoc diagnose disk/m,
      /▲ cp-2: slow disk/,
    ],
  },
  {
    recording: 'member-killed',
    at: 16,
    moment: 'down',
    says: [
      /^ AT RISK {2}cp-1 is unreachable/,
      /^■ cp-1 .*connection refused/m,
      /^do +1\. Start etcd on cp-1/m,
      /^don't /m,
    ],
  },
  { recording: 'member-killed', at: 29, moment: 'back', says: [/^ HEALTHY /, /● cp-1 restarted/] },
  {
    recording: 'hung',
    at: 18,
    moment: 'hung',
    says: [/^ AT RISK {2}cp-1 is not responding/, /^■ cp-1 .*no response/m],
  },
  {
    recording: 'quorum-lost-and-regained',
    at: 18,
    moment: 'lost',
    says: [/^ NO WRITES {2}Quorum is lost: 2 of 3/, /^■ cp-1 /m, /^▲ cp-3 .*no leader/m],
  },
  { recording: 'quorum-lost-and-regained', at: 32, moment: 'regained', says: [/^ HEALTHY /, /● quorum (was )?lost/] },
  {
    recording: 'nospace',
    at: 14,
    moment: 'full',
    says: [/^ NO WRITES {2}The database is full/, /17M of its 16M quota/, /quota-backend-bytes=\d/, /^don't disarm/m],
  },
  { recording: 'learner', at: 14, moment: 'learner', says: [/^ HEALTHY /, /cp-4 +learner/] },
  { recording: 'learner', at: 25, moment: 'promoted', says: [/^ HEALTHY /, /cp-4 was promoted/] },
  { recording: 'five-members', at: 25, moment: 'moved', says: [/Tolerates 2 failures/, /cp-5/, /leader changed/] },
  { recording: 'rolling-upgrade-3.4-3.5', at: 18, moment: 'mixed', says: [/3\.4\.\d+/, /3\.5\.\d+/, /^Upgrade/m] },
];

describe.each(moments)('$recording, $moment', ({ recording, at, moment, says }) => {
  test.each([
    [80, 24],
    [120, 40],
  ])('at %ix%i', async (columns, rows) => {
    const lines = renderReplayScreen(await replayUntil(recording, at), columns, rows).split('\n');
    expect(lines.length).toBeLessThanOrEqual(rows);
    expect(lines.filter((line) => stringWidth(line) > columns)).toEqual([]);
    const screen = `${lines.join('\n')}\n`;
    for (const words of says) expect(screen).toMatch(words);
    await expect(screen).toMatchFileSnapshot(`../../goldens/replay/${recording}-${moment}-${columns}x${rows}.txt`);
  });
});

test('a small screen keeps the first step for a database that is full of live data', async () => {
  expect(renderReplayScreen(await replayUntil('nospace', 14), 60, 12)).toMatch(/\ndo +1\. Raise the quota to 2.0G/);
});
