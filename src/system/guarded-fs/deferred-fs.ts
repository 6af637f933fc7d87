import { dirname } from 'node:path';
import { getErrnoCode } from '../errno.ts';
import { HungError } from './call-queue.ts';
import { directCalls } from './direct-calls.ts';
import { isHungPath, isRiskyPath } from './file-systems.ts';
import { callWithDeadline } from './guarded-fs.ts';

// Discovery and the parsers of config and TLS files are synchronous. To keep them from blocking, a read that could
// block fails at first. It then runs off the main thread, and the code runs again with its result.

type Reads = typeof directCalls;
type Request = readonly [name: keyof Reads, path: string, argument?: number];
type Outcome = { readonly value?: unknown; readonly error?: unknown };

/** The disk reads of the last round, by key. */
export type DeferredRequests = Map<string, Request>;
type Run = { readonly outcomes: Map<string, Outcome>; readonly requests: DeferredRequests };

let run: Run | undefined;
const inFlight = new Map<string, Promise<Outcome>>();
let monitors = 0;
const notReadYet = new Error('the file has not been read yet');

/** Never blocks inside `runDeferredReads`. A read throws a HungError if its file system does not respond. */
export const deferredFs = createReads({ hasDisk: true });

/** For `/proc` and `/sys`, which have no disk. One run reads each file once. */
export const kernelFs = createReads({ hasDisk: false });

/**
 * Call this after start-up, to defer reads of local disks too. Deferring costs CPU, so until then, and in one-shot
 * commands, it applies only to remote and hung file systems.
 */
export function startMonitoring(): Disposable {
  monitors += 1;
  return { [Symbol.dispose]: () => void monitors-- };
}

export const isMonitoring = (): boolean => monitors > 0;

/**
 * Runs `read` until it has had the results of all its reads, so it must have no side effect before that. A periodic
 * caller passes the same `requests` each time, and then needs only one round unless it reads other files.
 */
export const runDeferredReads = <T>(read: () => T, requests: DeferredRequests = new Map()): Promise<T> =>
  repeatUntilRead(read, requests, () => {});

/** Like `runDeferredReads`, but rejects after a hang, so that the caller can keep its last result. */
export const runUnlessHung = <T>(read: () => T, requests: DeferredRequests = new Map()): Promise<T> =>
  repeatUntilRead(read, requests, (error) => {
    throw error;
  });

async function repeatUntilRead<T>(
  read: () => T,
  requests: DeferredRequests,
  onHang: (error: HungError) => void,
): Promise<T> {
  const outcomes = new Map<string, Outcome>();
  // Until monitoring starts, most reads are direct, which is cheaper than reading ahead.
  if (!isMonitoring()) requests.clear();
  for (;;) {
    const pending = [...requests].filter(([key]) => !outcomes.has(key));
    for (const [directory, group] of Map.groupBy(pending, ([, [, path]]) => dirname(path))) {
      const isAbsent = group.length >= minReadsToCheckDirectory && (await isAbsentPath(directory));
      for (const [key, request] of group) {
        const outcome = isAbsent && request[0] in absentCodes ? {} : await readShared(key, request);
        if (outcome.error instanceof HungError) onHang(outcome.error);
        outcomes.set(key, outcome);
      }
    }
    requests.clear();
    run = { outcomes, requests };
    const result = attempt(read);
    run = undefined;
    if (requests.keys().every((key) => outcomes.has(key))) return unwrap(result) as T;
  }
}

function createReads({ hasDisk }: { readonly hasDisk: boolean }): Reads {
  const read = (...request: Request): unknown => {
    const [name, path, argument = 0] = request;
    const readNow = () => directCalls[name](path, argument);
    if (run === undefined) {
      if (hasDisk && isHungPath(path)) throw new HungError(path);
      return readNow();
    }
    const key = toKey(request);
    const mustDefer = hasDisk && (isMonitoring() || isRiskyPath(path));
    if (hasDisk) run.requests.set(key, request);
    if (!mustDefer) return unwrap(run.outcomes.getOrInsertComputed(key, () => attempt(readNow)));
    return unwrap(run.outcomes.get(key) ?? { error: notReadYet });
  };
  const names = Object.keys(directCalls) as (keyof Reads)[];
  return Object.fromEntries(names.map((name) => [name, read.bind(undefined, name)])) as Reads;
}

/** The errors for which `directCalls` returns undefined. */
const absentCodes: Partial<Record<keyof Reads, readonly string[]>> = {
  stat: ['ENOENT', 'ENOTDIR'],
  lstat: ['ENOENT', 'ENOTDIR'],
  readLink: ['ENOENT', 'ENOTDIR', 'EINVAL'],
};

/** Most directories that discovery tries are absent, and one call then answers all reads in them. */
const minReadsToCheckDirectory = 4;

async function isAbsentPath(path: string): Promise<boolean> {
  const request: Request = ['stat', path];
  const { value, error } = await readShared(toKey(request), request);
  return value === undefined && error === undefined;
}

const toKey = (request: Request): string => request.join('\0');

const readShared = (key: string, request: Request): Promise<Outcome> =>
  inFlight.getOrInsertComputed(key, () => readOffThread(request).finally(() => inFlight.delete(key)));

async function readOffThread([name, path, argument = 0]: Request): Promise<Outcome> {
  try {
    return { value: await callWithDeadline<unknown>(path, (calls) => calls[name](path, argument)) };
  } catch (error) {
    return absentCodes[name]?.includes(getErrnoCode(error)) ? {} : { error };
  }
}

function attempt(read: () => unknown): Outcome {
  try {
    return { value: read() };
  } catch (error) {
    return { error };
  }
}

function unwrap({ value, error }: Outcome): unknown {
  if (error !== undefined) throw error;
  return value;
}
