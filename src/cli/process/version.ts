import manifest from '../../../package.json' with { type: 'json' };
import { UsageError } from '../../text/errors.ts';

export const version: string = manifest.version;

const minimumMajor = 26;

/** The bundle is built for this version of Node.js, and is not tested on older ones. */
export function checkNodeVersion(current: string = process.versions.node): void {
  if (Number.parseInt(current, 10) >= minimumMajor) return;
  throw new UsageError(`Node ${current} is too old`, `run etcdoc with Node ${minimumMajor} or later`);
}
