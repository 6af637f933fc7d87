import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { resolveProgramFile } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';

const unreachableFlags = ['--endpoints', 'http://127.0.0.1:1'];

/** The ways to run the program. If a debugger starts, it uses a free port. */
const runtimes = {
  'the executable': async () => [await resolveProgramFile()],
  'Node.js': async () => [process.execPath, '--inspect-port=0', await resolveProgramFile('bundle.mjs')],
};

/** Starts a command. `told` returns its stderr so far. */
async function start([program = '', ...words]: readonly string[], args: readonly string[], file: string) {
  const child = spawn(program, [...words, ...args, ...unreachableFlags], {
    env: { HOME: '/nonexistent' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  let [bytes, stderr] = [0, ''];
  child.stdout.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const written = () => bytes + (statSync(file, { throwIfNoEntry: false })?.size ?? 0);
  return { child, told: () => stderr, written };
}

/** Whether the process has a SIGUSR1 handler, either etcdoc's or that of Node.js. */
function hasSignalHandler(pid: number): boolean {
  const caught = /^SigCgt:\s*([0-9a-f]+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '0';
  return (BigInt(`0x${caught}`) & (1n << 9n)) !== 0n;
}

const findDebuggerLines = (stderr: string) => [...stderr.matchAll(/Debugger listening on ws:\/\/127\.0\.0\.1:(\d+)/g)];

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(true)).on('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}

describe.each(Object.entries(runtimes))('%s', (_, runtime) => {
  test.each([
    ['top', (_: string) => ['top', '-b', '-d', '0.5']],
    ['record', (file: string) => ['record', file, '-d', '0.5']],
    ['serve', (_: string) => ['serve', '--listen', '127.0.0.1:0', '--interval', '0.5', '--heartbeat', '1s']],
  ] as const)(
    '%s ignores SIGUSR1 debugger requests and closes a debugger opened during startup',
    async (_, buildArgs) => {
      const directory = mkdtempSync(join(tmpdir(), 'etcdoc-signal-'));
      onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
      const file = join(directory, 'recording.ndjson');
      const { child, told: getStderr, written } = await start(await runtime(), buildArgs(file), file);
      const pid = child.pid ?? 0;
      const grows = async (label: string) => {
        const before = written();
        await eventually(() => written() > before, { label });
      };

      await eventually(() => hasSignalHandler(pid), { label: 'the first handler', intervalMs: 1 });
      child.kill('SIGUSR1');
      await grows('the first output');
      await grows('more output');
      const early = findDebuggerLines(getStderr());
      for (const [, port] of early) {
        await eventually(async () => !(await isOpen(Number(port))), { label: 'the end of the early debugger' });
      }

      child.kill('SIGUSR1');
      await grows('output after the signal');
      await grows('more output after the signal');
      expect(findDebuggerLines(getStderr())).toEqual(early);
      expect(child.exitCode).toBeNull();
    },
  );
});
