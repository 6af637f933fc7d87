import manifest from '../../../package.json' with { type: 'json' };
import { UsageError } from '../../text/errors.ts';

export const version: string = manifest.version;

const [minMajor, minMinor] = [22, 19];

/** The network code does not run on older versions of Node. */
export function checkNodeVersion(current: string = process.versions.node): void {
  const [major = 0, minor = 0] = current.split('.').map(Number);
  if (major > minMajor || (major === minMajor && minor >= minMinor)) return;
  throw new UsageError(`Node ${current} is too old`, `run etcdoc with Node ${minMajor}.${minMinor} or later`);
}
