import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import pty from '@lydell/node-pty';
import { sum } from '../../src/util/math.ts';
import { executable } from './program.ts';

/** The executable in a pseudo-terminal. Output is timed and counted only, as an emulator would compete for CPU. */
export type Probe = AsyncDisposable & {
  readonly pid: number;
  /** Bytes written to the terminal so far. */
  readonly bytes: () => number;
  /** CPU time of its threads and finished children so far, in ms. */
  readonly cpuMs: () => number;
  /** Current and peak RSS in MB (10^6 bytes). */
  readonly memory: () => { readonly resident: number; readonly peak: number };
  readonly send: (keys: string) => void;
  /** Resolves with the milliseconds from program start until the output matches. */
  readonly waitFor: (pattern: RegExp, timeoutMs?: number) => Promise<number>;
  /** Resolves with the milliseconds from now until the next output. */
  readonly nextOutput: (timeoutMs?: number) => Promise<number>;
  readonly close: () => Promise<void>;
};

export type ProbeOptions = {
  readonly columns?: number | undefined;
  readonly rows?: number | undefined;
  readonly file?: string | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly onOutput?: ((data: string) => void) | undefined;
};

/** Starts `etcdoc ARGS`, by default on a 120x40 terminal. */
export function openProbe(args: readonly string[], options: ProbeOptions = {}): Probe {
  const unwanted = /^(CI$|NO_COLOR|FORCE_COLOR|TERM|LANG|LC_|ETCD|SSH_|TMUX|NODE_)/;
  const inherited = Object.entries(process.env).filter(([name]) => !unwanted.test(name));
  const started = performance.now();
  const child = pty.spawn(options.file ?? executable, [...args], {
    name: 'xterm-256color',
    cols: options.columns ?? 120,
    rows: options.rows ?? 40,
    env: {
      ...(Object.fromEntries(inherited) as Record<string, string>),
      LANG: 'C.UTF-8',
      ...options.env,
    },
  });
  let bytes = 0;
  let initialOutput = '';
  const listeners = new Set<() => void>();
  child.onData((data) => {
    bytes += Buffer.byteLength(data);
    if (initialOutput.length < 200_000) initialOutput += data;
    options.onOutput?.(data);
    for (const listener of listeners) listener();
  });
  let running = true;
  const exited = new Promise<void>((resolve) => {
    child.onExit(() => {
      running = false;
      resolve();
    });
  });

  const onOutput = (accept: () => boolean, timeoutMs: number): Promise<number> =>
    new Promise((resolve, reject) => {
      const end = (settle: () => void) => {
        clearTimeout(timer);
        listeners.delete(listener);
        settle();
      };
      const listener = () => {
        const at = performance.now();
        if (accept()) end(() => resolve(at));
      };
      const rejectOnTimeout = () =>
        reject(new Error(`not within ${timeoutMs} ms: ${stripEscapes(initialOutput).slice(-2_000)}`));
      const timer = setTimeout(() => end(rejectOnTimeout), timeoutMs);
      listeners.add(listener);
    });

  const close = async () => {
    if (running) child.kill('SIGKILL');
    await exited;
  };

  return {
    pid: child.pid,
    bytes: () => bytes,
    cpuMs: () => readCpuMs(child.pid),
    memory: () => readRss(child.pid),
    send: (keys) => child.write(keys),
    waitFor: async (pattern, timeoutMs = 20_000) => {
      const matches = () => pattern.test(stripEscapes(initialOutput));
      return (matches() ? performance.now() : await onOutput(matches, timeoutMs)) - started;
    },
    nextOutput: async (timeoutMs = 10_000) => {
      const from = performance.now();
      return (await onOutput(() => true, timeoutMs)) - from;
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

function stripEscapes(output: string): string {
  return stripVTControlCharacters(output);
}

/** CPU time of the process and of the children that it has waited for, in steps of 10 ms. */
export const readCpuMs = (pid: number): number => sum(readCpuTicks(pid)) * 10;

/** CPU time of the children of the benchmark that have exited. */
export const readChildrenCpuMs = (): number => sum(readCpuTicks(process.pid).slice(2)) * 10;

/** Returns utime, stime, cutime and cstime. */
function readCpuTicks(pid: number): number[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')')).split(' ').slice(12, 16).map(Number);
}

export function readRss(pid: number) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const readMegabytes = (name: string) =>
    (Number(new RegExp(`^${name}:\\s*(\\d+) kB`, 'm').exec(status)?.[1]) * 1024) / 1e6;
  return { resident: readMegabytes('VmRSS'), peak: readMegabytes('VmHWM') };
}
