import { expect, test } from 'vitest';
import { viewTimeMs } from '../../../lab/samples/views.ts';
import type { FoldedMessage, ServerLogRequest } from '../../../src/model/view/server-log.ts';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import { makeScreen } from '../make-screen.ts';

const makeMessage = (id: string, level: FoldedMessage['level'], summary: string): FoldedMessage => ({
  ...{ id, level, summary, count: 4, firstAt: viewTimeMs - 9000, lastAt: viewTimeMs },
  record: `{"msg":"${summary}","caller":"wal.go:${id}"}`,
});
const messages = [makeMessage('1', 'warning', 'slow fdatasync'), makeMessage('2', 'info', 'compacted \x1b[2J')];

function open() {
  const active = new Set<ServerLogRequest | 'readers'>();
  const watch = (what: ServerLogRequest | 'readers') => {
    active.add(what);
    return () => void active.delete(what);
  };
  const row = { count: 2, bytes: 2 ** 24, seconds: 1 };
  const { screen, press } = makeScreen({
    columns: 80,
    rows: 24,
    watchServerLog: watch,
    serverLog: () => ({ status: 'following', from: viewTimeMs - 900_000, lines: 8, messages, notes: [] }),
    watchReaders: () => watch('readers'),
    readers: () => [
      { id: 'etcd-log', label: "etcd's log, last 15m", rows: [{ resource: 'events', ...row }] },
      { id: 'api-server', label: '1 API server, last 9s', rows: [{ resource: 'secrets', ...row }] },
    ],
  });
  const show = (...keys: string[]) => {
    press(...keys);
    return renderScreenText(screen.frame());
  };
  return { active, show, screen };
}

test('the log is read only while it is open', () => {
  const { active, show } = open();
  expect(active.size).toBe(0);
  const text = show('E');
  expect(text).toMatch(/^[\d:]+ +4 {2}warn {3}slow fdatasync$/m);
  expect(text).not.toContain('\x1b');
  expect([...active]).toEqual([{ memberId: undefined, period: undefined }]);
  show('esc');
  expect(active.size).toBe(0);
});

test('/ filters, Enter shows the whole line, and Esc undoes each in turn', () => {
  const { show } = open();
  expect(show('E', '/', ...'go:2', 'enter')).not.toContain('fdatasync');
  expect(show('enter')).toContain('"caller":"wal.go:2"');
  expect(show('esc')).toContain('1 with go:2');
  expect(show('esc')).toContain('fdatasync');
  expect(show('esc')).toContain('MEMBER');
});

test("it opens at the selected event's time", () => {
  const { active, show, screen } = open();
  show('l', 'E');
  const times = screen.frame().view?.timeline?.map(({ at }) => at - 60_000);
  expect([...active]).toMatchObject([{ period: { from: expect.toBeOneOf(times ?? []) } }]);
});

test('W lists the readers with their sources, and reads them only while they are shown', () => {
  const { active, show } = open();
  const text = show('W');
  expect(text).toMatch(
    /^events +2 +16M +1 s {2}etcd's log, last 15m\nsecrets .* 1 API server, last 9s\nOnly .* audit log/m,
  );
  expect([...active]).toEqual(['readers']);
  show('?');
  expect(active.size).toBe(0);
});
