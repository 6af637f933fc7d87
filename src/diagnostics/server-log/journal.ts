import { spawn } from 'node:child_process';
import { formatInteger } from '../../model/basics/format.ts';
import type { LogSource } from './log-source.ts';

/** The log of a systemd unit, or without one that of the kernel, since a time (wall ms), of the host whose `/` is mounted at `root`. */
export function journalSource(
  unit: string | undefined,
  root: string,
  since: number,
  maxLines = defaultMaxLines,
): LogSource {
  const name = unit === undefined ? 'the kernel log' : `the journal of ${unit}`;
  // -k would leave out what was before the last start of the host.
  const whose = unit === undefined ? ['_TRANSPORT=kernel'] : ['-u', unit];
  const asked = [...whose, '--since', `@${Math.max(0, Math.floor(since / 1000))}`];
  return { name, isOfHost: true, open: ({ signal }) => [{ name, bytes: readJournal(asked, root, maxLines, signal) }] };
}

/** The newest lines, so that reading takes a few seconds also where others write into the same journal. */
const defaultMaxLines = 200_000;
const limitMs = 20_000;

export const whoSeesJournal = 'only root and members of the systemd-journal group can read service logs';

/** Newest line first. Fails at its end when not all could be read. */
async function* readJournal(
  asked: readonly string[],
  root: string,
  maxLines: number,
  signal?: AbortSignal,
): AsyncGenerator<Buffer, void> {
  const inRoot = root === '/' ? [] : ['chroot', root];
  // Lines of 3.3 and older have no time of their own here. With -q it would not say that it hides a part from this user.
  const form = ['-r', '-n', String(maxLines), '-o', 'short-unix'];
  const [program = '', ...words] = [...inRoot, 'journalctl', ...asked, ...form];
  const byHand = `journalctl ${asked.join(' ')} -o short-iso | etcdoc diagnose logs --log-file -`;
  const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = new Promise<number | null | 'missing'>((resolve) => {
    child.once('error', () => resolve('missing')).once('close', resolve);
  });
  const missing = new Error(`${program} cannot be run here; on a host that has it, run: ${byHand}`);
  if (child.pid === undefined) throw missing;
  let [said, lines, isLate] = ['', 0, false];
  child.stderr.on('data', (text: Buffer) => {
    said = (said + text.toString()).slice(0, 1000);
  });
  const stop = () => {
    child.kill('SIGKILL');
    child.stdout.destroy();
    child.stderr.destroy();
  };
  const late = setTimeout(() => {
    isLate = true;
    stop();
  }, limitMs);
  signal?.addEventListener('abort', stop, { once: true });
  try {
    for await (const piece of child.stdout as AsyncIterable<Buffer>) {
      for (let at = piece.indexOf(10); at >= 0; at = piece.indexOf(10, at + 1)) lines += 1;
      yield piece;
    }
    const code = await ended;
    if (code === 'missing') throw missing;
    if (/not seeing messages from|insufficient permissions/.test(said)) throw new Error(whoSeesJournal);
    if (code !== 0) throw new Error(said.trim().split('\n', 1)[0] || `journalctl exited with code ${code}`);
    if (lines >= maxLines)
      throw new Error(
        `only its newest ${formatInteger(maxLines)} lines were read. Use a shorter --since, or read all of it: ${byHand}`,
      );
  } catch (error) {
    throw isLate
      ? new Error(`its oldest part was not read within ${limitMs / 1000} s. To read all of it: ${byHand}`)
      : error;
  } finally {
    clearTimeout(late);
    signal?.removeEventListener('abort', stop);
    stop();
  }
}
