import { getDistributionProfile } from '../../../../model/commands/distributions.ts';
import type { RescueEvidence } from '../evidence.ts';
import { createGuideProcedure } from './guide-only.ts';
import { createK0sProcedure } from './k0s.ts';
import { kubeadmProcedure } from './kubeadm.ts';
import { openShiftProcedure } from './openshift.ts';
import { createPlainProcedure } from './plain.ts';
import type { RecoveryProcedure } from './procedure.ts';
import { createRancherProcedure } from './rancher.ts';
import { talosProcedure } from './talos.ts';

export function pickProcedure({ distribution, host, connection }: RescueEvidence): RecoveryProcedure {
  const { name, recovery, unit } = getDistributionProfile(distribution);
  if (recovery === undefined) return createPlainProcedure(unit ?? host?.unit, connection.unit?.isMasked);
  if (typeof recovery === 'object')
    return createGuideProcedure(recovery.guide, `Remove the node as the guide of ${name} describes`);
  if (recovery === 'k0s') return createK0sProcedure(host);
  if (recovery !== 'rke2' && recovery !== 'k3s')
    return { kubeadm: kubeadmProcedure, talos: talosProcedure, openshift: openShiftProcedure }[recovery];
  if (!host?.rancher?.isProvisioned) return createRancherProcedure(recovery, host);
  return createGuideProcedure(
    'Rancher provisioned this cluster, so restore it there and do not run --cluster-reset. In Rancher 2.7.5 and later, delete all etcd machines, add one with all roles, and restore a snapshot',
    'Rancher provisioned this cluster, so delete the machine there. Rancher removes the member',
  );
}
