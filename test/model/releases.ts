import { lastAdvisoryReview } from '../../src/model/releases/advisories.ts';
import { toMinorVersion } from '../../src/model/sample/versions.ts';

/** Every etcd release from 3.4.0 to the newest known one, in ascending order. */
export const everyRelease: readonly string[] = lastAdvisoryReview.releases.flatMap((newest) => {
  const minor = toMinorVersion(newest);
  const last = Number(newest.slice(minor.length + 1));
  return Array.from({ length: last + 1 }, (_, patch) => `${minor}.${patch}`);
});
