import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { type FileCalls, threadCalls } from './file-calls.ts';

// A thread that waits for a FUSE daemon cannot be killed, and its process cannot exit. A child process
// therefore makes the calls to a remote file system. The two exchange lines of JSON, one request at a time.

type Request = readonly [name: keyof FileCalls, target: string | number, length?: number, position?: number];
type Response = {
  readonly result?: unknown;
  readonly error?: Pick<NodeJS.ErrnoException, 'message' | 'code' | 'path'>;
};

/** A helper without open files exits after this time without a call. */
const idleTimeoutMs = 120_000;

/** The executable contains its script, and Node.js needs the script as an argument. `cli/main.ts` handles the flag. */
export const getHelperArgs = (kind: 'file' | 'backup') => [
  ...(process.versions.bun ? [] : process.argv.slice(1, 2)),
  `--${kind}-helper`,
];

/** Starts a helper process. Resolves to undefined if it cannot start. After `onExit`, all its calls fail. */
export async function startHelper(onExit: () => void, args = getHelperArgs('file')): Promise<FileCalls | undefined> {
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'ignore'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  child.on('error', () => child.stdout.push(null));
  child.stdin.on('error', () => {});
  if ((await lines.next()).value !== 'ready') return void child.kill();

  let [openFiles, isWaiting, hasExited] = [0, false, false];
  const stop = () => {
    if (!hasExited) onExit();
    hasExited = true;
    child.stdin.end();
  };
  child.on('exit', stop);
  const idleTimer = setTimeout(() => openFiles === 0 && !isWaiting && stop(), idleTimeoutMs).unref();

  const send = async (...request: Request) => {
    isWaiting = true;
    child.stdin.write(`${JSON.stringify(request)}\n`);
    const { done, value } = await lines.next();
    isWaiting = false;
    idleTimer.refresh();
    if (done) throw new Error('the helper process that reads the file system has exited');
    const { result, error }: Response = JSON.parse(value);
    if (request[0] === 'close') openFiles -= 1;
    if (error !== undefined) throw Object.assign(new Error(), error);
    if (request[0] === 'open') openFiles += 1;
    return result;
  };
  const names = Object.keys(threadCalls) as (keyof FileCalls)[];
  const calls = Object.fromEntries(names.map((name) => [name, (target: string | number) => send(name, target)]));
  const read: FileCalls['read'] = async (fd, buffer, position) =>
    buffer.write(String(await send('read', fd, buffer.length, position)), 'base64');
  return { ...calls, read } as FileCalls;
}

/** The main function of the helper process. */
export async function runHelper(): Promise<void> {
  const lines = createInterface({ input: process.stdin });
  // A normal exit would wait for a blocked thread.
  lines.on('close', () => process.kill(process.pid, 'SIGKILL'));
  process.stdout.write('ready\n');
  for await (const line of lines) {
    const response = await execute(JSON.parse(line)).then(
      (result): Response => ({ result }),
      ({ message, code, path }): Response => ({ error: { message, code, path } }),
    );
    process.stdout.write(`${JSON.stringify(response)}\n`);
  }
}

async function execute([name, target, length = 0, position = 0]: Request): Promise<unknown> {
  if (name !== 'read') return threadCalls[name](target as never);
  const buffer = Buffer.alloc(length);
  return buffer.toString('base64', 0, await threadCalls.read(Number(target), buffer, position));
}
