import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, rmSync } from 'node:fs';

const children = new Set<ChildProcess>();
const directories = new Set<string>();
// With setpriv, the kernel kills the child when this process dies, even from SIGKILL.
const setpriv = ['/usr/bin/setpriv', '/bin/setpriv'].find((path) => existsSync(path));
let hasExitHooks = false;

/** Starts a program in its own process group and appends its output to `logFile`. It never outlives this process. */
export function startChild(
  command: string,
  args: readonly string[],
  logFile: string,
): ChildProcess & { readonly pid: number } {
  installExitHooks();
  const log = openSync(logFile, 'a');
  const argv = setpriv === undefined ? [command, ...args] : [setpriv, '--pdeathsig', 'KILL', command, ...args];
  const [program = command, ...rest] = argv;
  // Dozens of Go servers share the cores. With more than one thread each, they waste CPU time spinning.
  const env = { GOMAXPROCS: '1', ...buildCleanEnv() };
  const child = spawn(program, rest, { detached: true, stdio: ['ignore', log, log], env });
  closeSync(log);
  // A failed spawn looks like an exited child, and callers check the exit code.
  child.once('error', () => children.delete(child));
  child.once('exit', () => children.delete(child));
  if (child.pid === undefined) throw new Error(`lab: cannot start ${command}`);
  children.add(child);
  return child as ChildProcess & { readonly pid: number };
}

/** Sends a signal and waits for the child to exit. */
export async function killChild(child: ChildProcess, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
  if (hasExited(child)) return;
  const exited = new Promise((resolve) => child.once('exit', resolve));
  child.kill(signal);
  // A stopped process handles the signal only after it is resumed.
  if (signal !== 'SIGKILL') child.kill('SIGCONT');
  await exited;
}

export function hasExited(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

export function removeAtExit(directory: string): void {
  installExitHooks();
  directories.add(directory);
}

export function removeDirectory(directory: string): void {
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  directories.delete(directory);
}

function installExitHooks(): void {
  if (hasExitHooks) return;
  hasExitHooks = true;
  process.on('exit', cleanUpAll);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    const onSignal = () => {
      cleanUpAll();
      process.off(signal, onSignal);
      // Without another handler, re-raise the signal to get its default action.
      if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
    };
    process.on(signal, onSignal);
  }
}

function cleanUpAll(): void {
  for (const child of children) {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The child has already exited.
    }
  }
  for (const directory of directories) rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

// etcd 3.4 refuses to start if an ETCD_ variable duplicates a flag.
function buildCleanEnv(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(ETCD_|.*_proxy$)/i.test(name)));
}
