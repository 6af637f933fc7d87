import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Ended, runToEnd } from './run-to-end.ts';

/** This machine, where whatever is written is gone with it. */
export type CopiedHost = {
  /** Runs a program there; `directory` is /mnt. */
  readonly run: (...command: readonly string[]) => Promise<Ended>;
  /** What a shell command prints there; throws when it fails. */
  readonly shell: (command: string) => Promise<string>;
  /** The command line that runs a program there. */
  readonly command: (...command: readonly string[]) => readonly [file: string, ...args: string[]];
  /** Files that were written there and are still there, with these letters in their path. */
  readonly written: (name: string) => Promise<string>;
  readonly stop: () => Promise<void>;
};

/** Puts an empty layer over this machine's root, in mounts that nobody else sees. */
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
  // It ends with its input: when this process does, however that ends.
  const child = spawn('unshare', ['--mount', 'sh', '-c', script, 'sh', layers, directory], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  const ready = await Promise.race([once(child.stdout, 'data'), ended.then(() => undefined)]);
  if (ready === undefined) throw new Error('the mounts of a copied host were refused');
  const inside = ['--target', `${child.pid}`, '--mount', '--'];
  const command = (...words: readonly string[]) =>
    ['nsenter', ...inside, 'chroot', join(layers, 'root'), ...words] as const;
  const run = (...words: readonly string[]) => runToEnd('nsenter', command(...words).slice(1));
  return {
    command,
    run,
    shell: async (line) => {
      const { code, stdout, stderr } = await run('bash', '-c', line);
      if (code !== 0) throw new Error(`${line}\nended with ${code}: ${stderr}`);
      return stdout;
    },
    written: async (name) => {
      const find = 'cd "$1" && find . -path "*$2*" ! -type c';
      return (await runToEnd('nsenter', [...inside, 'sh', '-c', find, 'sh', join(layers, 'upper'), name])).stdout;
    },
    stop: async () => {
      child.stdin.end();
      await ended;
      rmdirSync(layers);
    },
  };
}
