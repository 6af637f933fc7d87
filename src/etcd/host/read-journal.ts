import { spawn } from 'node:child_process';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { loadProgram } from '../../system/guarded-fs/load-program.ts';
import { AdvisedError } from '../../util/advised-error.ts';
import { formatInteger } from '../../util/format.ts';
import { existsOnHost, openHost } from '../discovery/host-files.ts';
import { canSeeJournal, type Visibility } from '../discovery/visibility.ts';

const journalTimeoutMs = 20_000;

export const journalAccessHint = 'only root and members of the systemd-journal group can read service logs';

export const hasJournal = async (root: string, visibility: Visibility | undefined): Promise<boolean> =>
  canSeeJournal(visibility) &&
  runDeferredReads(() => ['/var/log/journal', '/run/log/journal'].some((path) => existsOnHost(openHost(root), path)));

/** The newest lines of a unit from `since` to before `until` (epoch ms), oldest first. Throws on a failure. */
export async function readJournalPart(
  unit: string,
  root: string,
  { since, until, maxLines }: { readonly since: number; readonly until: number; readonly maxLines: number },
  signal: AbortSignal,
): Promise<{ readonly lines: readonly string[]; readonly isComplete: boolean }> {
  const filter = [...toJournalFilter(unit, since), '--until', formatTime(until)];
  const chunks: Buffer[] = [];
  let isComplete = true;
  try {
    for await (const chunk of readJournal(filter, root, maxLines, signal)) chunks.push(chunk);
  } catch (error) {
    if (!(error instanceof LineLimitError)) throw error;
    isComplete = false;
  }
  const lines = Buffer.concat(chunks).toString().split('\n');
  return { lines: lines.filter((line) => Number.parseFloat(line) * 1000 < until).reverse(), isComplete };
}

class LineLimitError extends Error {}

export function toJournalFilter(unit: string | undefined, since: number): readonly string[] {
  // -k would be limited to the current boot.
  const match = unit === undefined ? ['_TRANSPORT=kernel'] : ['-u', unit];
  return [...match, '--since', formatTime(since)];
}

const formatTime = (at: number): string => `@${Math.max(0, Math.floor(at / 1000))}`;

/** Yields the newest line first. Throws at the end if the read was incomplete. */
export async function* readJournal(filter: readonly string[], root: string, maxLines: number, signal?: AbortSignal) {
  const chroot = root === '/' ? [] : ['chroot', root];
  // Up to 3.3, etcd's journal lines have no timestamp of their own. -q would hide the warning about permissions.
  // Before systemd 245, as on RHEL 8, -n with -r skips the newest lines, so the lines are counted here.
  const format = ['-r', '-o', 'short-unix'];
  const [program = '', ...args] = [...chroot, 'journalctl', ...filter, ...format];
  const manualCommand = `journalctl ${filter.join(' ')} -o short-iso | etcdoc diagnose logs --log-file -`;
  await loadProgram(program);
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const exited = new Promise<number | null | 'missing'>((resolve) => {
    child.once('error', () => resolve('missing')).once('close', resolve);
  });
  const problem = `${program} cannot be run here`;
  const missing = new AdvisedError(`${problem}; on a host that has it, run: ${manualCommand}`, problem);
  if (child.pid === undefined) throw missing;
  let stderr = '';
  let lines = 0;
  let hasTimedOut = false;
  child.stderr.on('data', (text: Buffer) => {
    stderr = (stderr + text.toString()).slice(0, 1000);
  });
  const stop = () => {
    child.kill('SIGKILL');
    child.stdout.destroy();
    child.stderr.destroy();
  };
  const timer = setTimeout(() => {
    hasTimedOut = true;
    stop();
  }, journalTimeoutMs);
  signal?.addEventListener('abort', stop, { once: true });
  try {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
      for (let index = chunk.indexOf('\n'); index >= 0; index = chunk.indexOf('\n', index + 1)) {
        lines += 1;
        if (lines < maxLines) continue;
        yield chunk.subarray(0, index + 1);
        throw new LineLimitError(
          `only its newest ${formatInteger(maxLines)} lines were read. Use a shorter --since, or read all of it: ${manualCommand}`,
        );
      }
      yield chunk;
    }
    const code = await exited;
    if (code === 'missing') throw missing;
    if (/not seeing messages from|insufficient permissions/.test(stderr)) throw new Error(journalAccessHint);
    if (code !== 0) throw new Error(stderr.trim().split('\n', 1)[0] || `journalctl exited with code ${code}`);
  } catch (error) {
    if (!hasTimedOut) throw error;
    const seconds = journalTimeoutMs / 1000;
    throw new Error(`its oldest part was not read within ${seconds} s. To read all of it: ${manualCommand}`);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', stop);
    stop();
  }
}
