import { onHost } from '../../../../model/core/step.ts';
import { sh } from '../steps/shell.ts';
import { type RescueStep, renderStep } from '../steps/step-record.ts';
import { createJoinStep, requireSameDataDir, waitForKubelet } from './common-steps.ts';
import { rebuildWithEtcdutl } from './etcd-tools.ts';
import type { EtcdService, JoinContext, RecoveryProcedure } from './procedure.ts';

/** The API server restarts with its etcd, so that it keeps no cache of the old cluster. */
const moveManifests = (from: string, to: string) =>
  `cd /etc/kubernetes && for f in etcd.yaml kube-apiserver.yaml; do [ ! -e ${from} ] || mv ${from} ${to}; done`;

const staticPods: EtcdService = {
  stop: `${moveManifests('manifests/$f', '$f.stopped')} && ${waitForKubelet}`,
  start: moveManifests('$f.stopped', 'manifests/$f'),
  revive: 'systemctl start kubelet',
  scope: 'etcd and the API server',
};

/** An existing host rejoins through its manifest, because some kubeadm releases have no phase that joins only etcd. */
export const kubeadmProcedure: RecoveryProcedure = {
  service: staticPods,
  rebuild: (context) => rebuildWithEtcdutl(context, staticPods),
  addsMember: (isNewHost) => isNewHost,
  join: (context) => (context.isNewHost ? listNewHostSteps(context) : [createManifestStep(context)]),
};

function createManifestStep(context: JoinContext): RescueStep {
  const { host: paths = { dataDir: '/var/lib/etcd' }, initialCluster } = context;
  const value = initialCluster.replace(/[\\&|]/g, '\\$&');
  const edit = `s|( *- --initial-cluster)=.*|\\1=${value}\\n\\1-state=existing|`;
  const commands = [
    sh`sed -i -E -e /--initial-cluster-state=/d -e ${edit} etcd.yaml.stopped`,
    'grep state=existing etcd.yaml.stopped',
  ];
  const requires = [requireSameDataDir(context, 'grep -rsq --include=etcd.yaml\\* "[= ]$d$" /etc/kubernetes')];
  return createJoinStep(context, { paths, service: staticPods, requires, configure: { commands, file: 'etcd.yaml' } });
}

function listNewHostSteps({ target, via, requireNext }: JoinContext): RescueStep[] {
  const deleteNode = renderStep({
    host: via,
    requires: [requireNext('join')],
    commands: [sh`kubectl --kubeconfig /etc/kubernetes/admin.conf delete node ${target.label} --ignore-not-found`],
    remark: 'untested on kubeadm',
    effect: `This deletes the Node object of ${target.label}, with any labels that were set by hand.`,
    undo: 'The join creates it again.',
  });
  const printJoinCommand = [
    'key=$(kubeadm certs certificate-key)',
    'kubeadm init phase upload-certs --upload-certs --certificate-key "$key"',
    'kubeadm token create --print-join-command --certificate-key "$key"',
  ];
  return [
    deleteNode,
    onHost(via, printJoinCommand.join(' && '), 'untested on kubeadm'),
    `Run the printed kubeadm join command on ${target.label}`,
  ];
}
