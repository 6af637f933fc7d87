import type { Step } from '../basics/step.ts';
import { shellWord } from './command-line.ts';
import type { BackupPlaces, Distribution, LogPlace } from './distribution.ts';
import { type CommandPlace, talosctl } from './endpoint.ts';
import { asFlags, asVariables, type ConnectionSettings, type EtcdctlCommand, type Setting } from './etcdctl.ts';
import {
  byItsGuide,
  clusterReset,
  k0sJoin,
  k0sRecovery,
  kubeadmJoin,
  openShiftRecovery,
  rancherJoin,
  talosRecovery,
} from './new-cluster.ts';

/** Where people put them, as no distribution says. */
const usualBackups = [
  ...['/var/lib/etcd-backup', '/var/lib/etcd-backups', '/var/backups'],
  ...['/backup', '/backups', '/opt/backup'],
];

const podLogs: LogPlace = { files: '/var/log/pods/kube-system_etcd-*/etcd/*.log*' };
export const showExpiry: Step = {
  where: 'for each file of --cert-file, --peer-cert-file and the client',
  command: 'openssl x509 -enddate -noout -in FILE',
};

/** The directory of the certificates inside the pod, which has them at the paths of the host. */
const directoryOf = (ca: string | undefined, usual: string): string => ca?.slice(0, ca.lastIndexOf('/')) ?? usual;

/** etcdctl in a static pod, whose image has no shell. */
const inPod =
  (kubectl: (found: ConnectionSettings) => string, usual: string, [ca, pair]: readonly [string, string]) =>
  (asked: readonly Setting[], _: CommandPlace, found: ConnectionSettings): string => {
    const directory = directoryOf(found.ca, usual);
    const files = [
      ['cacert', shellWord(`${directory}/${ca}`)],
      ['cert', shellWord(`${directory}/${pair}.crt`)],
      ['key', shellWord(`${directory}/${pair}.key`)],
    ] as const;
    return `${kubectl(found)} -n kube-system exec etcd-$(hostname) -- etcdctl ${asFlags([...files, ...asked])}`;
  };

const kubeadm: Distribution = {
  name: 'kubeadm',
  manifest: '/etc/kubernetes/manifests/etcd.yaml',
  logs: [podLogs],
  state: 'crictl ps -a --name etcd',
  certificates: { where: 'one host at a time, restarting etcd each time', command: 'kubeadm certs renew all' },
  addsMembers: true,
  bringsEtcd: true,
  etcdctl: inPod(() => 'kubectl', '/etc/kubernetes/pki/etcd', ['ca.crt', 'server']),
};

/** etcd as a service of its own. */
const service = (name: string, unit = 'etcd'): Distribution => ({
  name,
  logs: [{ unit }],
  state: `systemctl status ${unit}`,
  certificates: showExpiry,
  addsMembers: false,
});

/** Where nothing is known but that etcd runs: what shows it on any host. */
export const anyHost: Distribution = {
  name: 'etcd',
  logs: [podLogs, { unit: 'etcd' }],
  showsLog: 'journalctl _COMM=etcd --since -10min',
  logRemark: 'or the log of its container',
  state: 'ps -fC etcd,k3s-server',
  certificates: showExpiry,
  addsMembers: false,
};

const rancher = (name: string, id: 'k3s' | 'rke2', unit: string): Distribution => ({
  name,
  logs: id === 'k3s' ? [{ unit, isShared: true }] : [podLogs],
  state: `systemctl status ${unit}`,
  certificates: {
    where: 'one server at a time',
    command: `systemctl stop ${unit} && ${id} certificate rotate && systemctl start ${unit}`,
  },
  backups: { directories: [], beside: 'snapshots' },
  snapshot: () => ({ command: `${id} etcd-snapshot save` }),
  newCluster: clusterReset(id, unit),
  rejoin: rancherJoin(id, unit),
  addsMembers: true,
  bringsEtcd: true,
});

/** RKE2 keeps its programs in its own directory, which is on nobody's path. */
const rke2Kubectl = ({ dataDir }: ConnectionSettings) =>
  `${shellWord(`${dataDir?.replace(/\/server\/db\/etcd\/?$/, '') ?? '/var/lib/rancher/rke2'}/bin/kubectl`)} --kubeconfig /etc/rancher/rke2/rke2.yaml`;

/** The member has the name of its node, and the name of the pod ends in it. Other names are not put into a command. */
const nodeOf = ({ label }: CommandPlace) => (/^[a-z0-9][a-z0-9.-]*$/.test(label) ? label : 'NODE');

/** talosctl can move leadership away, but not to a chosen member, and it cannot compact. */
function talosEtcd(member: CommandPlace, command: EtcdctlCommand, [id = '']: readonly string[]): string | undefined {
  if (command === 'member remove') return talosctl(member, `etcd remove-member ${shellWord(id)}`);
  if (command === 'move-leader') return talosctl(member, 'etcd forfeit-leadership');
  if (command === 'member promote' || command === 'member add' || command === 'member update') return undefined;
  return talosctl(member, command === 'member list' ? 'etcd members' : `etcd ${command}`);
}

/** ★ One row for each distribution. */
export const distributions = {
  rke2: {
    ...rancher('RKE2', 'rke2', 'rke2-server'),
    kubectl: rke2Kubectl,
    etcdctl: inPod(rke2Kubectl, '/var/lib/rancher/rke2/server/tls/etcd', ['server-ca.crt', 'server-client']),
  },
  k3s: { ...rancher('K3s', 'k3s', 'k3s'), kubectl: () => 'k3s kubectl', lacksEtcdctl: true },
  kubeadm: { ...kubeadm, rejoin: kubeadmJoin },
  minikube: { ...kubeadm, name: 'minikube', certificates: 'Run minikube start, which renews expired certificates' },
  kind: { ...kubeadm, name: 'kind' },
  'eks-anywhere': {
    ...kubeadm,
    name: 'EKS Anywhere on Bottlerocket',
    manifest: undefined,
    state: anyHost.state,
    certificates: {
      where: 'on the admin machine',
      command: 'eksctl anywhere renew certificates -f FILE',
    },
  },
  k0s: {
    name: 'k0s',
    logs: [{ unit: 'k0scontroller', isShared: true }],
    state: 'systemctl status k0scontroller; k0s status',
    certificates: {
      where: 'one controller at a time (a restart renews them)',
      command: 'systemctl restart k0scontroller',
    },
    // It writes to the directory in which it is called.
    backups: { directories: [...usualBackups, '/root'] },
    snapshot: () => ({ command: 'k0s backup', remark: 'writes to this directory, including the certificate keys' }),
    newCluster: k0sRecovery,
    rejoin: k0sJoin,
    addsMembers: true,
    bringsEtcd: true,
    kubectl: () => 'k0s kubectl',
    lacksEtcdctl: true,
  },
  kubespray: { ...service('kubespray'), bringsEtcd: true },
  'kubespray-events': { ...service('kubespray (events)', 'etcd-events'), bringsEtcd: true },
  etcdadm: service('etcdadm'),
  openshift: {
    name: 'OpenShift',
    logs: [{ files: '/var/log/pods/openshift-etcd_etcd-*/etcd/*.log*' }],
    state: "crictl ps -a --name '^etcd$'",
    certificates: {
      where: 'the etcd operator renews them; check its status',
      command: 'oc get clusteroperator etcd',
    },
    backups: {
      directories: ['/home/core/assets/backup', '/home/core/backup', '/etc/kubernetes/cluster-backup', ...usualBackups],
      elsewhere: 'OpenShift writes them to one control-plane host, possibly another one',
    },
    snapshot: (place) => ({
      command: `oc debug node/${nodeOf(place)} -- chroot /host /usr/local/bin/cluster-backup.sh /home/core/assets/backup`,
    }),
    newCluster: openShiftRecovery,
    addsMembers: true,
    bringsEtcd: true,
    kubectl: () => 'oc',
    uncordon: 'adm uncordon',
    // The container has the files in its environment.
    etcdctl: (asked, member) =>
      `oc exec -n openshift-etcd etcd-${nodeOf(member)} -c etcdctl -- ${asked.length > 0 ? `env ${asVariables(asked)} ` : ''}etcdctl`,
  },
  microshift: {
    ...service('MicroShift', 'microshift-etcd.scope'),
    bringsEtcd: true,
    certificates: 'Restart MicroShift, which renews them: systemctl restart microshift',
    kubectl: () => 'oc --kubeconfig /var/lib/microshift/resources/kubeadmin/kubeconfig',
    uncordon: 'adm uncordon',
    lacksEtcdctl: true,
  },
  kops: {
    name: 'kOps',
    logs: [
      { files: '/var/log/pods/kube-system_etcd-manager-main-*/etcd-manager/*.log*' },
      { files: '/var/log/etcd.log' },
    ],
    state: 'crictl ps -a --name etcd-manager',
    certificates: 'Restart the etcd-manager container, one host at a time. It renews them at startup',
    backups: {
      directories: [],
      elsewhere: "etcd-manager writes them to the cluster's backup store, not to this host",
    },
    newCluster: byItsGuide('etcd-manager restores a backup from its store, which can be older'),
    addsMembers: true,
    bringsEtcd: true,
    lacksEtcdctl: true,
  },
  talos: {
    name: 'Talos',
    logs: [{ files: '/var/log/etcd.log' }],
    showsLog: 'logs etcd --tail 200',
    state: 'service etcd',
    onNode: (place, what) => ({ command: talosctl(place, what) }),
    shell: 'in a pod from kubectl debug -n kube-system node/NODE',
    certificates: {
      where: 'Talos renews them automatically; to force it, one node at a time',
      command: 'talosctl -n NODE reboot',
    },
    backups: { directories: [], elsewhere: 'talosctl writes them to the host where you run it' },
    snapshot: (place) => ({ command: talosctl(place, 'etcd snapshot backup.db') }),
    newCluster: talosRecovery,
    addsMembers: true,
    bringsEtcd: true,
    lacksEtcdctl: true,
    own: talosEtcd,
  },
  'k8s-snap': {
    ...service('Canonical Kubernetes', 'snap.k8s.etcd'),
    newCluster: byItsGuide('k8sd has its own database, which lost quorum with the same nodes'),
    addsMembers: true,
    bringsEtcd: true,
    kubectl: () => 'k8s kubectl',
    lacksEtcdctl: true,
  },
  microk8s: {
    ...service('MicroK8s', 'snap.microk8s.daemon-etcd'),
    bringsEtcd: true,
    kubectl: () => 'microk8s kubectl',
    lacksEtcdctl: true,
  },
  process: { ...anyHost, name: 'running process' },
  systemd: service('systemd'),
  debian: service('Debian'),
  'red-hat': service('Red Hat'),
  'config-file': { ...anyHost, name: 'etcd config file' },
  'kube-apiserver': { ...anyHost, name: 'kube-apiserver' },
} as const satisfies Readonly<Record<string, Distribution>>;

export type DistributionId = keyof typeof distributions;

/** The row of a distribution; where none is known, that of any host. */
export const distributionOf = (id: DistributionId | undefined): Distribution =>
  id === undefined ? anyHost : distributions[id];

export const backupPlacesOf = (id: DistributionId | undefined): BackupPlaces =>
  distributionOf(id).backups ?? { directories: usualBackups };
