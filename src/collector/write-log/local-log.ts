import type { WritesSample } from '../../model/sample/writes-sample.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { shorten } from '../../text/shorten.ts';
import { type ConnectionHere, logBehind } from './connection-here.ts';
import { logDirectoryOf } from './log-owner.ts';
import type { LogListener } from './write-counter.ts';
import { createWriteLog, withoutWrites } from './write-log.ts';

/** Looking through the processes of a host takes a moment, and an etcd that is not there seldom comes. */
const searchEveryMs = 60_000;

/** Who writes, from the log of the etcd of this host that is asked. It is looked for until it is found. */
export function createLocalLog(connection: ConnectionHere) {
  const { dataDir, walDir, withoutNodes } = connection;
  const isAlone = connection.searchHere === undefined;
  let log: ReturnType<typeof createWriteLog> | undefined;
  let isFirst = true;
  let problem: string | undefined;
  /** A container that has started again has its files elsewhere. */
  let hasFailed = false;
  let searchAt = isAlone ? Number.POSITIVE_INFINITY : 0;
  let isClosed = false;

  const openKnown = async () => {
    isFirst = false;
    if (dataDir === undefined) return;
    const isMissing =
      !isAlone && walDir === undefined && (await guardedFs.exists(await logDirectoryOf({ dataDir }))) === false;
    if (!isMissing && !isClosed) log = createWriteLog({ dataDir, walDir }, withoutNodes);
  };

  const search = async (clusterId: string | undefined) => {
    const { place, why, mayBeHere } = await logBehind(connection, clusterId);
    if (place !== undefined && !isClosed) {
      log?.close();
      log = createWriteLog(place, withoutNodes);
    }
    problem = mayBeHere ? why : undefined;
  };

  return {
    /** What was written since the last call; undefined when no member that is asked is on this host. */
    read: async (
      intervalSeconds: number,
      clusterId: string | undefined,
      listener?: LogListener,
    ): Promise<WritesSample | undefined> => {
      if (isFirst) await openKnown();
      if ((log === undefined || hasFailed) && clusterId !== undefined && performance.now() >= searchAt) {
        searchAt = performance.now() + searchEveryMs;
        await search(clusterId);
      }
      if (log === undefined) return problem === undefined ? undefined : { ...withoutWrites, problem: shorten(problem) };
      const sample = await log.read(intervalSeconds, clusterId, listener);
      hasFailed = sample.problem !== undefined;
      return sample;
    },
    close: () => {
      isClosed = true;
      log?.close();
    },
  };
}
