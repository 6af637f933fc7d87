import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { isRecord } from '../../util/json.ts';
import { type FileCalls, threadCalls } from './file-calls.ts';

// A thread that waits for a FUSE daemon cannot be killed, and its process cannot exit. A child process
// therefore makes the calls to a remote file system. The two exchange lines of JSON, one request at a time.

type Request = readonly [name: keyof FileCalls, ...args: unknown[]];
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
  // In its own process group, the helper outlives a Ctrl-C and can finish a recording.
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'ignore'], detached: true });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  child.on('error', () => child.stdout.push(null));
  child.stdin.on('error', () => {});
  if ((await lines.next()).value !== 'ready') return void child.kill();

  let openFiles = 0;
  let isWaiting = false;
  let hasExited = false;
  const stop = () => {
    if (!hasExited) onExit();
    hasExited = true;
    child.stdin.end();
  };
  child.on('exit', stop);
  const idleTimer = setTimeout(() => openFiles === 0 && !isWaiting && stop(), idleTimeoutMs).unref();

  const send = async (...request: Request) => {
    isWaiting = true;
    child.stdin.write(`${JSON.stringify(request.map(encode))}\n`);
    const { done, value } = await lines.next();
    isWaiting = false;
    idleTimer.refresh();
    if (done) throw new Error('the helper process that reads the file system has exited');
    const { result, error }: Response = JSON.parse(value);
    if (request[0] === 'close') openFiles -= 1;
    if (error !== undefined) throw Object.assign(new Error(), error);
    if (request[0] === 'open' || request[0] === 'create') openFiles += 1;
    return decode(result);
  };
  const names = Object.keys(threadCalls) as (keyof FileCalls)[];
  const calls = Object.fromEntries(names.map((name) => [name, (...args: unknown[]) => send(name, ...args)]));
  const read: FileCalls['read'] = async (fd, buffer, position) =>
    ((await send('read', fd, buffer.length, position)) as Buffer).copy(buffer);
  return { ...calls, read } as FileCalls;
}

/** The main function of the helper process. */
export async function runHelper(): Promise<void> {
  const lines = createInterface({ input: process.stdin });
  // A normal exit would wait for a blocked thread.
  lines.on('close', () => process.kill(process.pid, 'SIGKILL'));
  process.stdout.write('ready\n');
  for await (const line of lines) {
    const response = await execute(JSON.parse(line).map(decode)).then(
      (result): Response => ({ result: encode(result) }),
      ({ message, code, path }): Response => ({ error: { message, code, path } }),
    );
    process.stdout.write(`${JSON.stringify(response)}\n`);
  }
}

async function execute([name, ...args]: Request): Promise<unknown> {
  if (name !== 'read') return Reflect.apply(threadCalls[name], undefined, args);
  const [fd, length, position] = args as [number, number, number];
  const buffer = Buffer.alloc(length);
  return buffer.subarray(0, await threadCalls.read(fd, buffer, position));
}

const encode = (value: unknown): unknown => (Buffer.isBuffer(value) ? { base64: value.toString('base64') } : value);
const decode = (value: unknown): unknown =>
  isRecord(value) && typeof value.base64 === 'string' ? Buffer.from(value.base64, 'base64') : value;
