import type { DaemonSet } from 'kubernetes-types/apps/v1.d.ts';
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Container, PodSpec, PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { getOnlyObject, type KubernetesObject } from './objects.ts';

type Pod = { readonly pod: PodSpec; readonly container: Container };

/** Returns the DaemonSet's pod spec and its only container. */
export const getDaemonSetPod = (objects: readonly KubernetesObject[]): Pod =>
  toPod(getOnlyObject<DaemonSet>(objects, 'DaemonSet').spec?.template);

/** Returns the CronJob's pod spec and its only container. */
export const getCronJobPod = (objects: readonly KubernetesObject[]): Pod =>
  toPod(getOnlyObject<CronJob>(objects, 'CronJob').spec?.jobTemplate.spec?.template);

function toPod(template: PodTemplateSpec | undefined): Pod {
  const pod = template?.spec;
  const [container, ...others] = pod?.containers ?? [];
  if (pod === undefined || container === undefined || others.length > 0) throw new Error('expected one container');
  return { pod, container };
}
