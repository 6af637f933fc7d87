import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { samplesUntil } from '../views.ts';

/** Renames every member to `default`, the name that etcd uses without --name. */
export const namedAlike = (samples: readonly ClusterSample[]): readonly ClusterSample[] =>
  samples.map((sample) => ({ ...sample, members: sample.members.map((member) => ({ ...member, name: 'default' })) }));

export const sameName: readonly (readonly ClusterSample[])[] = [namedAlike(samplesUntil(4, () => ({})))];
