import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ProcessResult, runProcess } from './run-process.ts';

/** A copy-on-write view of this machine's file system. `stop` discards all writes. */
export type CopiedHost = {
  /** Runs a program in the copy. */
  readonly run: (...command: readonly string[]) => Promise<ProcessResult>;
  /** Runs a shell command in the copy and returns its stdout. Throws if the command fails. */
  readonly shell: (command: string) => Promise<string>;
  /** Returns the command line that runs a program in the copy. */
  readonly command: (...command: readonly string[]) => readonly [file: string, ...args: string[]];
  /** Lists the files that were written in the copy, still exist, and have `name` in their path. */
  readonly listWrittenFiles: (name: string) => Promise<string>;
  readonly stop: () => Promise<void>;
};

/** Mounts an overlay over this machine's root in a private mount namespace. `directory` appears at /mnt. */
export async function copyHost(directory: string): Promise<CopiedHost> {
  const layers = mkdtempSync(join(tmpdir(), 'etcdoc-layers-'));
  mkdirSync(directory, { recursive: true });
  const script = `set -e
mount -t tmpfs none "$1"
cd "$1"
mkdir upper work root
mount -t overlay none -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" root
mount --rbind /proc root/proc
mount --rbind /dev root/dev
mount --bind "$2" root/mnt
# Without this file, dpkg does not index all manual pages of the machine after each install.
rm -f root/var/lib/man-db/auto-update
echo ready
exec cat`;
  // The final `cat` exits when its stdin closes, so the namespace never outlives this process.
  const child = spawn('unshare', ['--mount', 'sh', '-c', script, 'sh', layers, directory], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const ready = await Promise.race([once(child.stdout, 'data'), exited.then(() => undefined)]);
  if (ready === undefined) throw new Error('cannot mount the overlay for the copied host');
  const nsenterArgs = ['--target', `${child.pid}`, '--mount', '--'];
  const command = (...argv: readonly string[]) =>
    ['nsenter', ...nsenterArgs, 'chroot', join(layers, 'root'), ...argv] as const;
  const run = (...argv: readonly string[]) => runProcess('nsenter', command(...argv).slice(1));
  return {
    command,
    run,
    shell: async (line) => {
      const { code, stdout, stderr } = await run('bash', '-c', line);
      if (code !== 0) throw new Error(`${line}\nexited with ${code}: ${stderr}`);
      return stdout;
    },
    listWrittenFiles: async (name) => {
      const find = 'cd "$1" && find . -path "*$2*" ! -type c';
      return (await runProcess('nsenter', [...nsenterArgs, 'sh', '-c', find, 'sh', join(layers, 'upper'), name]))
        .stdout;
    },
    stop: async () => {
      child.stdin.end();
      await exited;
      rmdirSync(layers);
    },
  };
}
