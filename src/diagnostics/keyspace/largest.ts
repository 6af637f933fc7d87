import { formatBytes } from '../../model/basics/format.ts';
import type { LargeObject } from './measure-groups.ts';

/** The default of etcd's --max-request-bytes; a member does not tell what it was given. */
const requestLimitBytes = 1.5 * 1024 * 1024;
/** Above the 1 MiB at which Kubernetes itself refuses a ConfigMap or a Secret: those cannot grow to the limit. */
const nearBytes = 0.8 * requestLimitBytes;

const limit = '1.5 MiB';
const mostTold = 3;

/** What is said of the largest objects, and of how near they are to what etcd takes in one request. */
export function judgeLargest(objects: readonly LargeObject[]) {
  const largest = objects.toSorted((a, b) => b.bytes - a.bytes);
  const [first] = largest;
  // An object above the usual limit shows that the limit was raised, to a size that is not known.
  const isRaised = first !== undefined && first.bytes > requestLimitBytes;
  const near = isRaised ? [] : largest.filter(({ bytes }) => bytes >= nearBytes);
  const told = largest.slice(0, mostTold).map(objectText);
  return {
    near,
    warning: near[0] && `${objectText(near[0])} is near the request size limit of ${limit}`,
    notes: [
      first && `Largest sampled objects: ${told.join(', ')}`,
      isRaised &&
        `That exceeds etcd's default request size limit of ${limit}. Check --max-request-bytes of each member.`,
      near.length > 0 &&
        `Unless --max-request-bytes is raised, etcd rejects every change to an object that reaches ${limit} ("request is too large"). Split it, or store its data elsewhere. This is a sample: run etcdoc inspect on a snapshot to find the largest object.`,
    ],
  };
}

const objectText = ({ key, bytes }: LargeObject): string => `${key} ${formatBytes(bytes)}`;
