import { lastAdvisoryReview } from '../../src/model/checks/config/advisories.ts';
import { toMinorVersion } from '../../src/model/sample/versions.ts';

/** Every release of etcd from 3.4.0 to the newest that is known, lowest first. */
export const everyRelease: readonly string[] = lastAdvisoryReview.releases.flatMap((newest) => {
  const minor = toMinorVersion(newest);
  const last = Number(newest.slice(minor.length + 1));
  return Array.from({ length: last + 1 }, (_, patch) => `${minor}.${patch}`);
});
