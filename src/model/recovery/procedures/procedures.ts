import { getDistributionProfile } from '../../commands/distributions.ts';
import type { RescueEvidence } from '../evidence.ts';
import { kubeadmProcedure } from './kubeadm.ts';
import { createGuideProcedure, k0sProcedure, openShiftProcedure, talosProcedure } from './managed.ts';
import { createPlainProcedure } from './plain.ts';
import type { RecoveryProcedure } from './procedure.ts';
import { createRancherProcedure } from './rancher.ts';

export function pickProcedure({ distribution, host }: RescueEvidence): RecoveryProcedure {
  const { name, recovery, unit } = getDistributionProfile(distribution);
  if (recovery === undefined) return createPlainProcedure(unit ?? host?.unit);
  if (typeof recovery === 'object')
    return createGuideProcedure(recovery.guide, `Remove the node as the guide of ${name} describes`);
  if (recovery !== 'rke2' && recovery !== 'k3s')
    return { kubeadm: kubeadmProcedure, k0s: k0sProcedure, talos: talosProcedure, openshift: openShiftProcedure }[
      recovery
    ];
  if (!host?.rancher?.isProvisioned) return createRancherProcedure(recovery, host);
  return createGuideProcedure(
    'Rancher provisioned this cluster, so restore it there and do not run --cluster-reset. In Rancher 2.7.5 and later, delete all etcd machines, add one with all roles, and restore a snapshot',
    'Rancher provisioned this cluster, so delete the machine there. Rancher removes the member',
  );
}
