import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * Returns the size of the objects and buffers that survive a garbage collection. Compiled code and its metadata are
 * excluded, because V8 adds and drops a megabyte of them at times that depend on the load of the host.
 */
export function measureRetainedBytes(): number {
  setFlagsFromString('--expose_gc');
  const collect: () => void = runInNewContext('gc');
  collect();
  collect();
  return getHeapSpaceStatistics()
    .filter(({ space_name }) => !/code|trusted/.test(space_name))
    .reduce((bytes, { space_used_size }) => bytes + space_used_size, process.memoryUsage().external);
}
