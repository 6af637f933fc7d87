import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { PassThrough, type Readable } from 'node:stream';
import { openHost } from '../../collector/discovery/host-files.ts';
import { matchingFiles } from '../../collector/discovery/matching-files.ts';
import type { HostPlace } from '../diagnostic.ts';

export type LogFile = { readonly path: string; readonly bytes: number; readonly changedAt: number };

/** The files that fit a pattern, newest first. Their paths can be opened from here. */
export function filesLike(pattern: string, { root }: Pick<HostPlace, 'root'>): LogFile[] {
  const host = openHost(root);
  return matchingFiles(host, pattern)
    .flatMap((path) => logFileAt(host.path(path)) ?? [])
    .toSorted((a, b) => b.changedAt - a.changedAt);
}

function logFileAt(path: string): LogFile | undefined {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat?.isFile() ? { path, bytes: stat.size, changedAt: stat.mtimeMs } : undefined;
}

/** The newest lines, so that reading takes a few seconds also where others write into the same journal. */
const mostLines = 200_000;
const limitMs = 20_000;

/**
 * The log of a systemd unit, or without one that of the kernel, since a time (wall ms), newest line first, by the journalctl of the host whose `/` is mounted at `root`. The stream
 * fails at its end when not all could be read. journalctl ends with the stream.
 */
export function readJournal(unit: string | undefined, root: string, since: number): Readable {
  const inRoot = root === '/' ? [] : ['chroot', root];
  const from = `@${Math.floor(since / 1000)}`;
  // Lines of 3.3 and older have no time of their own here.
  const form = ['-q', '-r', '-n', String(mostLines), '-o', 'short-unix'];
  // -k would leave out what was before the last start of the host.
  const whose = unit === undefined ? ['_TRANSPORT=kernel'] : ['-u', unit];
  const [program = '', ...words] = [...inRoot, 'journalctl', ...whose, '--since', from, ...form];
  const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'pipe'] });
  const lines = new PassThrough();
  let said = '';
  const late = setTimeout(() => {
    lines.destroy(new Error(`reading it took longer than ${limitMs / 1000} s: its oldest part is missing here`));
  }, limitMs);
  child.stdout.pipe(lines, { end: false });
  child.stderr.on('data', (text: Buffer) => {
    said = (said + text.toString()).slice(0, 1000);
  });
  child.once('error', () =>
    lines.destroy(
      new Error(
        `${program} cannot be started here; where it can: journalctl ${whose.join(' ')} --since -1d | etcdoc diagnose logs --log-file -`,
      ),
    ),
  );
  child.once('close', (code) => {
    if (code === 0) lines.end();
    else lines.destroy(new Error(said.trim().split('\n', 1)[0] || `journalctl ended with code ${code}`));
  });
  lines.once('close', () => {
    clearTimeout(late);
    child.kill('SIGKILL');
  });
  return lines;
}
