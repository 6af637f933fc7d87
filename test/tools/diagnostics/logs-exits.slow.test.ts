import { describe, expect, test } from 'vitest';
import {
  diagnoseLogs,
  makeLogLine,
  makeRoutineLine,
  makeSlowFsyncLine,
  makeStartupLines,
  toLogTime,
} from './log-files.ts';

const makeJournalLine = (program: string, seconds: number, text: string) =>
  `${toLogTime(seconds).replace(/\.\d+Z/, '+0000')} cp-1 ${program}: ${text.trimEnd()}\n`;
const makeEtcdLine = (seconds: number, line = makeRoutineLine(seconds)) => makeJournalLine('etcd[7]', seconds, line);
const makeUnitLines = (seconds: number, texts: readonly string[], name = 'etcd') =>
  texts.map((text) => makeJournalLine('systemd[1]', seconds, `${name}.service: ${text}`)).join('');
const formatExit = (status: string, how = 'exited') => `Main process exited, code=${how}, status=${status}`;
const formatResult = (word: string) => `Failed with result '${word}'.`;
const failed = [formatExit('1/FAILURE'), formatResult('exit-code')];
const listRows = async (log: Parameters<typeof diagnoseLogs>[0]) =>
  (await diagnoseLogs(log)).table?.rows.map(([title, count]) => `${title} ${count}`);

describe('systemd output', () => {
  test.each([
    [
      [
        'A process of this unit has been killed by the OOM killer.',
        formatExit('9/KILL', 'killed'),
        formatResult('oom-kill'),
      ],
      'OOM killed',
    ],
    [
      [
        'Failed at step EXEC spawning /usr/bin/etcd: No such file or directory',
        formatExit('203/EXEC'),
        formatResult('exit-code'),
      ],
      'failed to start',
    ],
    [['start operation timed out. Terminating.', formatResult('timeout')], 'service timed out'],
    [
      ['Watchdog timeout (limit 30s)!', formatExit('6/ABRT', 'dumped'), formatResult('watchdog')],
      'killed by the watchdog',
    ],
    [['Start request repeated too quickly.', formatResult('exit-code')], 'systemd gave up'],
    [[formatExit('9/KILL', 'killed'), formatResult('signal')], 'killed'],
    [failed, 'service failed'],
  ])('%j is one exit', async (texts, title) => {
    const { verdict, summary } = await diagnoseLogs(makeEtcdLine(0) + makeUnitLines(9, texts));
    expect(verdict).toBe('critical');
    expect(summary).toMatch(new RegExp(`^${title} once; the log ends with etcd down`));
  });

  test.each(['etcd-backup', 'etcdoc', 'docker', 'backup-etcd', 'rke2-agent'])(
    'for %s is not attributed to etcd',
    async (name) => {
      const log =
        makeEtcdLine(0) + makeUnitLines(9, [...failed, 'Scheduled restart job, restart counter is at 9.'], name);
      expect(await diagnoseLogs(log)).toMatchObject({ verdict: 'ok', table: { rows: [] } });
    },
  );

  test('is not trusted from another program', async () => {
    const log = makeEtcdLine(0) + makeJournalLine('sudo[3]', 9, `etcd.service: ${formatResult('oom-kill')}`);
    expect((await diagnoseLogs(log)).verdict).toBe('ok');
  });

  test('is parsed without a log prefix', async () => {
    expect(await listRows(`${makeRoutineLine(0)}etcd.service: ${formatResult('oom-kill')}\n`)).toEqual([
      'OOM killed 1',
    ]);
  });

  test('raises a warning for a high restart counter', async () => {
    const counted = (count: number) =>
      diagnoseLogs(makeEtcdLine(0) + makeUnitLines(1, [`Scheduled restart job, restart counter is at ${count}.`]));
    expect((await counted(1)).verdict).toBe('ok');
    expect(await counted(57)).toMatchObject({ verdict: 'warning', summary: "systemd's restart counter is at 57" });
  });

  test('has its dropped-line counts summed', async () => {
    const dropped = (count: number, name: string) =>
      makeJournalLine('systemd-journald[2]', 1, `Suppressed ${count} messages from ${name}.service`);
    expect(
      await diagnoseLogs(makeEtcdLine(0) + dropped(43_000, 'etcd') + dropped(5, 'nginx') + dropped(120, 'etcd')),
    ).toMatchObject({
      verdict: 'unknown',
      summary: 'journald dropped 43,120 lines; no problems in the rest',
      data: { droppedLines: 43_120, isComplete: false },
    });
  });
});

describe('an exit counts once', () => {
  const crash = (seconds: number) =>
    makeEtcdLine(seconds, makeLogLine(seconds + 0.1, 'failed to open database', {}, 'panic')) +
    makeEtcdLine(seconds, 'panic: failed to open database') +
    makeUnitLines(seconds, [formatExit('2/INVALIDARGUMENT'), formatResult('exit-code')]);

  test('when etcd, Go and systemd all report it', async () => {
    expect(await diagnoseLogs(crash(0))).toMatchObject({
      table: { rows: [['etcd exited', '1', '2025-03-04 10:00', '2025-03-04 10:00', '-']] },
      data: { endings: [{ id: 'fatal', exitCode: 2 }], endsDown: true },
    });
  });

  test('when etcd is slow to stop', async () => {
    expect(
      await listRows(
        makeEtcdLine(0, makeLogLine(0, 'received signal; shutting down')) +
          makeUnitLines(8, ['Deactivated successfully.']),
      ),
    ).toEqual(['stopped 1']);
  });

  test('when it appears in two files', async () => {
    expect(await listRows({ 'journal.txt': crash(0), syslog: crash(0) })).toEqual(['etcd exited 1']);
  });

  test('when systemd gives up after it', async () => {
    const log =
      crash(0) + crash(1) + makeUnitLines(1, ['Start request repeated too quickly.', formatResult('exit-code')]);
    expect(await listRows(log)).toEqual(['etcd exited 2', 'systemd gave up 1']);
  });

  test('when there are more exits than are retained', async () => {
    const log = Array.from({ length: 3000 }, (_, index) => crash(index * 2)).join('');
    expect(await listRows(log)).toEqual(['etcd exited 3000']);
  });
});

describe('a log that ends with etcd exiting', () => {
  const stop = (seconds: number) =>
    makeLogLine(seconds, 'received signal; shutting down') + makeLogLine(seconds + 1, 'closed etcd server');

  test('is reported, even for a graceful shutdown', async () => {
    expect(await diagnoseLogs(makeRoutineLine(0) + stop(5))).toMatchObject({
      verdict: 'warning',
      summary: 'the log ends with etcd stopped',
    });
    expect((await diagnoseLogs(stop(5) + makeStartupLines(9))).verdict).toBe('ok');
  });

  test('is critical however long other members keep logging', async () => {
    const files = { 'etcd-1.log': makeLogLine(0, 'gone', {}, 'fatal'), 'etcd-2.log': makeRoutineLine(9000) };
    expect(await diagnoseLogs(files)).toMatchObject({
      verdict: 'critical',
      summary: expect.stringMatching(/down on etcd-1\.log$/),
    });
  });
});

describe('starts', () => {
  const day = 86_400;

  test('are a finding if four occur within 30 minutes, regardless of log length', async () => {
    const log = [0, day, day + 300, day + 600, day + 900, 9 * day].map((seconds) => makeStartupLines(seconds)).join('');
    expect(await diagnoseLogs(log)).toMatchObject({
      verdict: 'warning',
      summary: expect.stringMatching(/earlier: etcd started 4 times within 15m00s, until 2025-03-05 10:15$/),
    });
    expect(
      (await diagnoseLogs([0, 700, 1400, 2100, 2800].map((seconds) => makeStartupLines(seconds)).join(''))).verdict,
    ).toBe('ok');
  });

  const five = [1, 2, 3, 4, 5];
  test.each([
    ['their pods', five.map((one) => makeStartupLines(one).replace(/^\{/gm, `[pod/etcd-${one}/etcd] {`)).join('')],
    ['their names', five.map((one) => makeStartupLines(one, `m${one}`)).join('')],
    ['their files', Object.fromEntries(five.map((one) => [`etcd-${one}.log`, makeStartupLines(one)]))],
  ])('are not a finding across members distinguished by %s', async (_, log) => {
    expect((await diagnoseLogs(log)).verdict).toBe('ok');
  });

  test.each([
    ['kubelet', (one: number) => `kube-system_etcd-cp-1_0a/etcd/${one}.log`],
    ['logrotate', (one: number) => `etcd.log.${one}`],
  ])('in the files of %s are attributed to one member', async (_, name) => {
    const files = Object.fromEntries(five.map((one) => [name(one), makeStartupLines(one)]));
    expect((await diagnoseLogs(files)).summary).toBe('etcd started 5 times within 4s');
  });
});

describe('a multi-member log', () => {
  test('attributes lines to members', async () => {
    const files = {
      'a.log': makeStartupLines(0, 'm1') + makeSlowFsyncLine(1),
      'b.log': makeStartupLines(0, 'm2') + makeSlowFsyncLine(1) + makeSlowFsyncLine(2),
      'c.log': makeStartupLines(0, 'm3'),
    };
    expect((await diagnoseLogs(files)).summary).toBe('slow fdatasync 3 times on m1 and m2, longest 2 s');
    expect((await listRows(files))?.slice(0, 3)).toEqual(['slow fdatasync 3', '  on m2 2', '  on m1 1']);
  });

  test('does not guess the member for merged lines without names', async () => {
    const log = Array.from({ length: 60 }, (_, index) =>
      makeLogLine(index, 'tick', { 'local-member-id': `a${index % 3}` }),
    );
    const { summary, notes } = await diagnoseLogs(log.join('') + makeSlowFsyncLine(60));
    expect(summary).toBe('slow fdatasync once, longest 2 s');
    expect(notes).toContainEqual(expect.stringContaining('Most lines do not'));
  });
});
