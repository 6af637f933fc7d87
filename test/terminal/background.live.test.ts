import { expect, test } from 'vitest';
import { findCell, isFrameShown } from '../../lab/terminal/screen-queries.ts';
import { buildFastReplayArgs, openReplay, openShell, resolveRecording } from './top.ts';

/** The color of the warning sign in each theme. */
const orange = { dark: 215, light: 130 };

test.each([
  ['#ffffff', orange.light],
  ['#002b36', orange.dark],
])(
  'the reported background %s selects the theme, and the reply is not read as a key press',
  async (background, color) => {
    const top = await openReplay(undefined, [], {
      background,
      env: { COLORFGBG: color === orange.dark ? '0;15' : undefined },
    });
    await top.until((screen) => findCell(top, '▲ cp-2')?.foreground === color && isFrameShown(screen), 'the theme');
    expect(top.screen()).toMatch(/MEMBER[\s\S]*Alerts/);
  },
);

test('defaults to the dark theme without a terminal reply, and switches on a late one', async () => {
  const top = await openReplay(undefined, [], { env: { COLORFGBG: undefined } });
  expect(findCell(top, '▲ cp-2')?.foreground).toBe(orange.dark);
  top.send('\x1b]11;rgb:ffff/ffff/ffff\x07');
  await top.until(
    (screen) => findCell(top, '▲ cp-2')?.foreground === orange.light && isFrameShown(screen),
    'the light theme',
  );
});

test("an immediate exit does not leak the terminal's reply to the shell", async () => {
  const command = `$ETCDOC_TOP ${buildFastReplayArgs(resolveRecording('slow-disk')).join(' ')} -n 1; echo ready; read -r line; echo "read <$line>"`;
  const shell = await openShell('bash', ['-c', command], { background: '#ffffff' });
  await shell.until((screen) => screen.includes('ready'), 'the shell');
  expect(shell.takeOutput()).toContain('\x1b]11;?');
  shell.send('typed\r');
  expect(await shell.until((screen) => screen.includes('read <'), 'the line')).toContain('read <typed>');
});
