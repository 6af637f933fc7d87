import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

/** Renames every member to `default`, the name that etcd uses without --name. */
export const withDefaultNames = (samples: readonly ClusterSample[]): readonly ClusterSample[] =>
  samples.map((sample) => ({ ...sample, members: sample.members.map((member) => ({ ...member, name: 'default' })) }));

export const sameName: readonly (readonly ClusterSample[])[] = [withDefaultNames(simulateSamples(4, () => ({})))];
