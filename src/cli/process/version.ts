import manifest from '../../../package.json' with { type: 'json' };
import { UsageError } from '../../text/errors.ts';

export const version: string = manifest.version;

const minimumMajor = 26;

/** Rejects a Node.js that is older than `engines` allows, because it lacks built-ins that etcdoc uses. */
export function checkNodeVersion(current: string = process.versions.node): void {
  if (Number.parseInt(current, 10) >= minimumMajor) return;
  throw new UsageError(`Node ${current} is too old`, `run etcdoc with Node ${minimumMajor} or later`);
}
