import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { labIgnoreEnv } from '../cluster/ignored-reasons.ts';
import { eventually } from '../wait.ts';
import { resolveProgramCommand } from './program.ts';

/** The fields of a daemon log line that tests read. */
export type DaemonLogLine = {
  readonly time: string;
  readonly level: string;
  readonly msg: string;
  readonly message: string;
  readonly check?: string;
  readonly severity?: string;
  readonly state?: 'firing' | 'resolved';
  readonly occasion?: string;
  readonly member?: string;
  readonly endpoint?: string | null;
  readonly cause?: string;
  readonly next?: string;
  readonly runbook?: string;
  readonly status?: string;
  readonly listen?: string;
};

/** A daemon that runs in a child process. */
export type RunningDaemon = {
  readonly pid: number;
  /** The base URL of the HTTP listener. */
  readonly url: string;
  /** The parsed stdout lines so far. */
  readonly lines: readonly DaemonLogLine[];
  readonly stderr: () => string;
  readonly until: (
    description: string,
    matches: (line: DaemonLogLine) => boolean,
    timeoutMs?: number,
  ) => Promise<DaemonLogLine>;
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly closeStdout: () => void;
  /** Signals the daemon, and returns its exit code. */
  readonly stop: (signal?: NodeJS.Signals) => Promise<number | null>;
};

const emptyHost = join(fileURLToPath(new URL('../..', import.meta.url)), '.cache', 'empty-host');

/** Starts `etcdoc serve` and waits until it listens. It uses a free port unless `args` contains `--listen`. */
export async function startDaemon(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<RunningDaemon> {
  mkdirSync(emptyHost, { recursive: true });
  const listenArgs = args.includes('--listen') ? [] : ['--listen', '127.0.0.1:0'];
  const [file, ...commandArgs] = await resolveProgramCommand('serve', ...listenArgs, ...args);
  const child = spawn(file, commandArgs, {
    env: {
      PATH: process.env.PATH,
      ...{ HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent', ETCDOC_HOST_ROOT: emptyHost },
      // Disable the wait after a boot, because the test machine might have just booted.
      ETCDOC_BOOT_WAIT: '0',
      ...labIgnoreEnv,
      ...env,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const lines: DaemonLogLine[] = [];
  let [partialLine, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const parts = `${partialLine}${text}`.split('\n');
    partialLine = parts.pop() ?? '';
    lines.push(...parts.map((line) => JSON.parse(line)));
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  // Wait for `close`, not `exit`: the last output can arrive after the process has exited.
  const closed = new Promise<number | null>((resolve) => child.on('close', resolve));
  const killAtExit = () => child.kill('SIGKILL');
  process.once('exit', killAtExit);
  const until: RunningDaemon['until'] = (description, matches, timeoutMs) =>
    eventually(() => lines.find(matches), {
      label: `${description} (stderr: ${stderr}; last lines: ${lines
        .slice(-6)
        .map((line) => JSON.stringify(line))
        .join('\n')})`,
      timeoutMs,
      failFast: () => {
        if (child.exitCode !== null) throw new Error(`the daemon exited with ${child.exitCode}: ${stderr}`);
      },
    });
  const started = await until('the first line', ({ msg }) => msg === 'ETCD_START');
  return {
    pid: child.pid ?? 0,
    url: `http://${started.listen}`,
    lines,
    stderr: () => stderr,
    until,
    signal: (signal) => void child.kill(signal),
    closeStdout: () => void child.stdout.destroy(),
    stop: async (signal = 'SIGTERM') => {
      child.kill(signal);
      child.stdout.resume();
      const code = await closed;
      process.off('exit', killAtExit);
      return code;
    },
  };
}
