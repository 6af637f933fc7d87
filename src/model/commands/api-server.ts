import { onHost, type Step } from '../core/step.ts';
import { type DistributionId, getDistributionProfile } from './distributions.ts';

/** Advice about the Kubernetes API server. None of it needs a working API server. */
export type ApiServerCommands = {
  /** Shows whether it runs, and then its log. */
  readonly inspect: readonly Step[];
  /** Renews the client certificate with which it connects to etcd. */
  readonly renewCertificate: Step;
};

const where = 'on a control-plane node';
const logRemark = 'shows why the API server fails';

export function buildApiServerCommands(distribution: DistributionId | undefined): ApiServerCommands {
  const profile = getDistributionProfile(distribution);
  const podLog = onHost(where, 'tail -n 50 /var/log/pods/kube-system_kube-apiserver-*/*/*.log', logRemark);
  if (distribution === 'k3s' || distribution === 'rke2')
    return {
      inspect: [
        onHost(where, profile.statusCommand, 'this service runs the API server'),
        distribution === 'rke2' ? podLog : onHost(where, 'journalctl -u k3s --since -10min', logRemark),
      ],
      renewCertificate: profile.certRenewal,
    };
  if (profile.manifest === undefined)
    return {
      inspect: ['Check that kube-apiserver is running on the control-plane nodes, and read its log'],
      renewCertificate: "Renew the file in the API server's --etcd-certfile, on every control-plane node",
    };
  return {
    inspect: [onHost(where, 'crictl ps -a --name kube-apiserver', 'shows whether its pod is running'), podLog],
    renewCertificate:
      distribution === 'minikube'
        ? profile.certRenewal
        : onHost('on every control-plane node', 'kubeadm certs renew apiserver-etcd-client'),
  };
}
