import { expect, test } from 'vitest';
import { clientsDiagnostic } from '../../../src/tools/diagnostics/clients.ts';
import { diagnoseLogs, makeLogLine, makeSlowFsyncLine, makeStartupLines } from './log-files.ts';

const waits = [100, 101, 102]
  .map((at) => makeLogLine(at, 'waiting for ReadIndex response took too long', {}, 'warn'))
  .join('');
const defrag = (at: number) => makeLogLine(at, 'finished defragmenting directory', { took: '17s' });

test.each([
  [makeSlowFsyncLine(103), /^slow fdatasync once/],
  [defrag(103), /^defragmentation once, longest 17 s/],
  [makeLogLine(103, 'failed to send database snapshot', {}, 'warn'), /^snapshot transfer failed once/],
  [makeSlowFsyncLine(400), /^slow read index 3 times/],
  [defrag(400), /^slow read index 3 times$/],
])('a cause ranks above its concurrent effects: %s', async (cause, summary) => {
  expect((await diagnoseLogs(waits + cause)).summary).toMatch(summary);
});

test('a decimal member ID is not a second member', async () => {
  const ids = ['1c0492f8ba3ade9', Number(0x1c0492f8ba3ade9n)].map((id) =>
    makeLogLine(1, 'a', { 'local-member-id': id }),
  );
  expect((await diagnoseLogs(makeStartupLines(0, 'm1') + ids.join('') + makeSlowFsyncLine(2))).summary).toBe(
    'slow fdatasync once, longest 2 s',
  );
});

test('an unknown authority can be a replaced CA', async () => {
  const log = makeLogLine(0, 'rejected connection', { error: 'x509: certificate signed by unknown authority' }, 'warn');
  expect((await diagnoseLogs(log)).notes[0]).toContain('restart the members one at a time');
});

test('slow logins have no size, and their own advice', async () => {
  const fields = { 'time spent': '1s', 'response type': '/etcdserverpb.Auth/Authenticate', 'response size': -1 };
  const { notes, data } = await diagnoseLogs(makeLogLine(0, 'request stats', fields, 'warn'), {}, clientsDiagnostic);
  expect(data).toMatchObject({ resources: [{ name: 'logins', bytes: 0 }] });
  expect(notes.join()).toContain('reuse its token');
});
