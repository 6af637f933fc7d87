import { quoteShellArg } from '../../util/strings.ts';
import type { Step } from '../core/step.ts';
import type { BackupLocations, DistributionProfile, ServerLogLocation, Supervisor } from './distribution-profile.ts';
import { buildTalosctl, type CommandTarget } from './endpoint.ts';
import {
  type ConnectionSettings,
  type EtcdctlCommand,
  type EtcdctlFlag,
  formatEtcdctlEnv,
  formatEtcdctlFlags,
  type ServiceUnit,
} from './etcdctl.ts';

/** Common backup directories, for distributions that define none. */
const backupDirs = [
  ...['/var/lib/etcd-backup', '/var/lib/etcd-backups', '/var/backups'],
  ...['/backup', '/backups', '/opt/backup'],
];

const podLogs: ServerLogLocation = { files: '/var/log/pods/kube-system_etcd-*/etcd/*.log*' };
export const showExpiryStep: Step = {
  where: 'for each file of --cert-file, --peer-cert-file and the client',
  command: 'openssl x509 -enddate -noout -in FILE',
};

/** Runs etcdctl in a static pod, whose image has no shell. */
const execInPod =
  (exec: (connection: ConnectionSettings) => string, defaultDir: string, [ca, pair]: readonly [string, string]) =>
  (flags: readonly EtcdctlFlag[], _: CommandTarget, connection: ConnectionSettings): string => {
    // The pod mounts the certificates at the same paths as on the host.
    const directory = connection.ca?.slice(0, connection.ca.lastIndexOf('/')) ?? defaultDir;
    const files = [
      ['cacert', quoteShellArg(`${directory}/${ca}`)],
      ['cert', quoteShellArg(`${directory}/${pair}.crt`)],
      ['key', quoteShellArg(`${directory}/${pair}.key`)],
    ] as const;
    return `${exec(connection)} etcdctl ${formatEtcdctlFlags([...files, ...flags])}`;
  };

/** Runs `exec` or `stop` on etcd's container. Unlike kubectl, crictl needs no API server. */
const buildCrictl = (crictl: string, verb: string) =>
  `${crictl} ${verb} $(${crictl} ps -q --label io.kubernetes.container.name=etcd --label io.kubernetes.pod.namespace=kube-system)`;

const execInKubeadmPod = (exec: string) => execInPod(() => exec, '/etc/kubernetes/pki/etcd', ['ca.crt', 'server']);

const kubelet = {
  program: 'the kubelet',
  statusCommand: 'systemctl status kubelet; ls /etc/kubernetes/manifests',
  restart: "crictl stop $(crictl ps -q --name '^etcd$')",
} as const satisfies Supervisor;

/** A unit that runs etcd as a child can be active without it, and then needs a restart. */
const superviseByUnit = (unit: string, start: 'start' | 'restart' = 'start'): Supervisor => ({
  start: `systemctl ${start} ${unit}`,
  restart: `systemctl restart ${unit}`,
});

const kubeadm: DistributionProfile = {
  name: 'kubeadm',
  supervisor: kubelet,
  startingUnit: 'kubelet',
  manifest: '/etc/kubernetes/manifests/etcd.yaml',
  kubeconfig: '/etc/kubernetes/admin.conf',
  logs: [podLogs],
  statusCommand: 'crictl ps -a --name etcd',
  certRenewal: { where: 'one host at a time, restarting etcd each time', command: 'kubeadm certs renew all' },
  addsMembers: true,
  bundlesEtcd: true,
  recovery: 'kubeadm',
  needsLocalPod: true,
  etcdctl: execInKubeadmPod(buildCrictl('crictl', 'exec')),
};

const createServiceProfile = (name: string, unit = 'etcd'): DistributionProfile => ({
  name,
  unit,
  supervisor: superviseByUnit(unit),
  logs: [{ unit }],
  statusCommand: `systemctl status ${unit}`,
  certRenewal: showExpiryStep,
  addsMembers: false,
});

/** The fallback for an unknown distribution. Its commands work on any host. */
export const genericProfile: DistributionProfile = {
  name: 'etcd',
  logs: [podLogs, { unit: 'etcd' }],
  logCommand: 'journalctl _COMM=etcd --since -10min',
  logRemark: 'or the log of its container',
  statusCommand: 'ps -fC etcd,k3s-server',
  certRenewal: showExpiryStep,
  isRecoveryTested: true,
  addsMembers: false,
};

const createRancherProfile = (name: string, id: 'k3s' | 'rke2', unit: string): DistributionProfile => ({
  name,
  logs: id === 'k3s' ? [{ unit, isShared: true }] : [podLogs],
  kubeconfig: `/etc/rancher/${id}/${id}.yaml`,
  configFile: `/etc/rancher/${id}/config.yaml`,
  flagsLocation: `/etc/rancher/${id}/config.yaml (see etcd-arg)`,
  startingUnit: unit,
  // The unit has no start timeout, and becomes ready only with quorum.
  supervisor: { start: `systemctl start ${unit} --no-block`, restart: `systemctl restart ${unit} --no-block` },
  statusCommand: `systemctl status ${unit}`,
  certRenewal: {
    where: 'one server at a time',
    command: `systemctl stop ${unit} && ${id} certificate rotate; systemctl start ${unit}`,
    remark: 'without quorum, it waits until you renew the next server',
  },
  backups: { directories: [], siblingDirectory: 'snapshots' },
  snapshot: () => ({ command: `${id} etcd-snapshot save` }),
  recovery: id,
  restorableArchive: /\.zip$/,
  addsMembers: true,
  bundlesEtcd: true,
});

/** Derives the `data-dir` of RKE2 or K3s from etcd's data directory. */
export const getRancherRoot = (id: 'k3s' | 'rke2', dataDir: string | undefined): string =>
  dataDir?.replace(/\/server\/db\/etcd\/?$/, '') ?? `/var/lib/rancher/${id}`;

/** RKE2 keeps its binaries in a directory that is not on the PATH. */
const toRke2Path = ({ dataDir }: ConnectionSettings, path: string) =>
  quoteShellArg(`${getRancherRoot('rke2', dataDir)}/${path}`);
const buildRke2Crictl = (verb: string) => (connection: ConnectionSettings) =>
  buildCrictl(
    `${toRke2Path(connection, 'bin/crictl')} --config ${toRke2Path(connection, 'agent/etc/crictl.yaml')}`,
    verb,
  );

const kubespray = {
  bundlesEtcd: true,
  newHostHint:
    "kubespray's recover-control-plane.yml can set up a new host. Run it only while the cluster has quorum, because otherwise it deletes the survivor's data",
};

const setQuotaVariable = (file: string): Pick<DistributionProfile, 'quotaSetting'> => ({
  quotaSetting: (bytes) => `set ETCD_QUOTA_BACKEND_BYTES=${bytes} in ${file}, and restart etcd`,
});

const setQuotaFlag = (place: string): Pick<DistributionProfile, 'quotaSetting'> => ({
  quotaSetting: (bytes) => `set --quota-backend-bytes=${bytes} in ${place}, and restart etcd`,
});

/** The member is named after its node. A label that is not a valid node name never goes into a command. */
const toNodeName = ({ label }: CommandTarget) => (/^[a-z0-9][a-z0-9.-]*$/.test(label) ? label : 'NODE');

/** talosctl can move leadership away, but not to a chosen member, and it cannot compact. */
function toTalosCommand(
  member: CommandTarget,
  command: EtcdctlCommand,
  [id = '']: readonly string[],
): string | undefined {
  if (command === 'member remove') return buildTalosctl(member, `etcd remove-member ${quoteShellArg(id)}`);
  if (command === 'move-leader') return buildTalosctl(member, 'etcd forfeit-leadership');
  if (command === 'member promote' || command === 'member add' || command === 'member update') return undefined;
  return buildTalosctl(member, command === 'member list' ? 'etcd members' : `etcd ${command}`);
}

export const distributionProfiles = {
  rke2: {
    ...createRancherProfile('RKE2', 'rke2', 'rke2-server'),
    // A restart of the unit leaves a running etcd pod alone, unless its config or certificates have changed.
    supervisor: { start: 'systemctl restart rke2-server --no-block', restart: buildRke2Crictl('stop') },
    supervisorUnit: 'rke2-server',
    kubectl: (connection) => `${toRke2Path(connection, 'bin/kubectl')} --kubeconfig /etc/rancher/rke2/rke2.yaml`,
    needsLocalPod: true,
    etcdctl: execInPod(buildRke2Crictl('exec'), '/var/lib/rancher/rke2/server/tls/etcd', [
      'server-ca.crt',
      'server-client',
    ]),
  },
  k3s: { ...createRancherProfile('K3s', 'k3s', 'k3s'), kubectl: () => 'k3s kubectl', lacksEtcdctl: true },
  kubeadm: { ...kubeadm, isRecoveryTested: true },
  minikube: { ...kubeadm, name: 'minikube', certRenewal: 'Run minikube start, which renews expired certificates' },
  kind: { ...kubeadm, name: 'kind' },
  'eks-anywhere': {
    ...kubeadm,
    name: 'EKS Anywhere on Bottlerocket',
    manifest: undefined,
    // Bottlerocket has no crictl.
    supervisor: { ...kubelet, restart: undefined },
    etcdctl: execInKubeadmPod('kubectl -n kube-system exec etcd-$(hostname) --'),
    recovery: { guide: 'Restore etcd as the guide of EKS Anywhere describes for Bottlerocket' },
    statusCommand: genericProfile.statusCommand,
    certRenewal: { where: 'on the admin machine', command: 'eksctl anywhere renew certificates -f FILE' },
  },
  k0s: {
    name: 'k0s',
    startingUnit: 'k0scontroller',
    flagsLocation: 'k0s.yaml (see spec.storage.etcd.extraArgs)',
    supervisor: superviseByUnit('k0scontroller', 'restart'),
    logs: [{ unit: 'k0scontroller', isShared: true }],
    statusCommand: 'systemctl status k0scontroller; k0s status',
    certRenewal: {
      where: 'one controller at a time (a restart renews them)',
      command: 'systemctl restart k0scontroller',
    },
    backups: { directories: [...backupDirs, '/root'] },
    snapshot: () => ({ command: 'k0s backup --save-path .', remark: 'the archive includes the certificate keys' }),
    recovery: 'k0s',
    quotaSetting: (bytes) =>
      `set quota-backend-bytes: "${bytes}" in spec.storage.etcd.extraArgs of k0s.yaml, and restart k0scontroller`,
    restorableArchive: /k0s_backup.*\.tar\.gz$/,
    hasPrivatePorts: true,
    addsMembers: true,
    bundlesEtcd: true,
    kubectl: () => 'k0s kubectl',
    memberListCommand: 'k0s etcd member-list',
    lacksEtcdctl: true,
  },
  kubespray: { ...createServiceProfile('kubespray'), ...kubespray, ...setQuotaVariable('/etc/etcd.env') },
  'kubespray-events': {
    ...createServiceProfile('kubespray (events)', 'etcd-events'),
    ...kubespray,
    ...setQuotaVariable('/etc/etcd-events.env'),
  },
  etcdadm: { ...createServiceProfile('etcdadm'), ...setQuotaVariable('/etc/etcd/etcd.env') },
  openshift: {
    name: 'OpenShift',
    startingUnit: 'kubelet',
    supervisor: kubelet,
    logs: [{ files: '/var/log/pods/openshift-etcd_etcd-*/etcd/*.log*' }],
    statusCommand: "crictl ps -a --name '^etcd$'",
    certRenewal: { where: 'the etcd operator renews them; check its status', command: 'oc get clusteroperator etcd' },
    backups: {
      directories: [
        '/home/core/assets/backup',
        '/home/core/backup',
        '/etc/kubernetes/cluster-backup',
        '/var/lib/etcd-auto-backup',
        ...backupDirs,
      ],
      remoteHint: 'OpenShift writes them to one control-plane host, possibly another one',
    },
    snapshot: (target) => ({
      command: `oc debug node/${toNodeName(target)} -- chroot /host /usr/local/bin/cluster-backup.sh /home/core/assets/backup`,
    }),
    recovery: 'openshift',
    addsMembers: true,
    bundlesEtcd: true,
    kubectl: () => 'oc',
    uncordon: 'adm uncordon',
    // The container's environment already points to the TLS files.
    etcdctl: (flags, member) =>
      `oc exec -n openshift-etcd etcd-${toNodeName(member)} -c etcdctl -- ${flags.length > 0 ? `env ${formatEtcdctlEnv(flags)} ` : ''}etcdctl`,
  },
  microshift: {
    ...createServiceProfile('MicroShift', 'microshift-etcd.scope'),
    supervisor: superviseByUnit('microshift', 'restart'),
    recovery: { guide: 'Restore a backup as the guide of MicroShift describes' },
    bundlesEtcd: true,
    certRenewal: 'Restart MicroShift, which renews them: systemctl restart microshift',
    kubectl: () => 'oc --kubeconfig /var/lib/microshift/resources/kubeadmin/kubeconfig',
    uncordon: 'adm uncordon',
    lacksEtcdctl: true,
  },
  kops: {
    name: 'kOps',
    ...setQuotaVariable('manager.env of its entry in etcdClusters (kops edit cluster)'),
    supervisor: { program: 'etcd-manager', restart: 'crictl stop $(crictl ps -q --name etcd-manager)' },
    logs: [
      { files: '/var/log/pods/kube-system_etcd-manager-main-*/etcd-manager/*.log*' },
      { files: '/var/log/etcd.log' },
    ],
    statusCommand: 'crictl ps -a --name etcd-manager',
    certRenewal: 'Restart the etcd-manager container, one host at a time. It renews them at startup',
    backups: {
      directories: [],
      remoteHint: "etcd-manager writes them to the cluster's backup store, not to this host",
    },
    recovery: { guide: 'Let etcd-manager restore a backup from its store, as the guide of kOps describes' },
    addsMembers: true,
    bundlesEtcd: true,
    lacksEtcdctl: true,
  },
  talos: {
    name: 'Talos',
    supervisor: { program: 'Talos', restart: 'reboot' },
    logs: [{ files: '/var/log/etcd.log' }],
    logCommand: 'logs etcd --tail 200',
    statusCommand: 'service etcd',
    wrapCommand: (target, args) => ({ command: buildTalosctl(target, args) }),
    shellHint: 'in a pod from kubectl debug -n kube-system node/NODE',
    certRenewal: {
      where: 'Talos renews them automatically; to force it, one node at a time',
      command: 'talosctl -n NODE reboot',
    },
    backups: { directories: [], remoteHint: 'talosctl writes them to the host where you run it' },
    snapshot: (target) => ({ command: buildTalosctl(target, 'etcd snapshot backup.db') }),
    recovery: 'talos',
    quotaSetting: (bytes) =>
      `set quota-backend-bytes: "${bytes}" in the extraArgs of EtcdMemberConfig, or else of cluster.etcd (talosctl edit machineconfig). Since Talos 1.15, the edit restarts etcd, so edit one node at a time. Before 1.15, also reboot`,
    addsMembers: true,
    bundlesEtcd: true,
    lacksEtcdctl: true,
    nativeCommand: toTalosCommand,
  },
  'k8s-snap': {
    ...createServiceProfile('Canonical Kubernetes', 'snap.k8s.etcd'),
    ...setQuotaFlag('/var/snap/k8s/common/args/etcd'),
    recovery: { guide: "Follow Canonical's guide for quorum loss, because the database of k8sd lost the same nodes" },
    addsMembers: true,
    bundlesEtcd: true,
    kubectl: () => 'k8s kubectl',
    lacksEtcdctl: true,
  },
  microk8s: {
    ...createServiceProfile('MicroK8s', 'snap.microk8s.daemon-etcd'),
    ...setQuotaFlag('/var/snap/microk8s/current/args/etcd'),
    bundlesEtcd: true,
    kubectl: () => 'microk8s kubectl',
    lacksEtcdctl: true,
  },
  process: { ...genericProfile, name: 'running process' },
  systemd: { ...createServiceProfile('systemd'), isRecoveryTested: true },
  debian: { ...createServiceProfile('Debian'), ...setQuotaVariable('/etc/default/etcd'), isRecoveryTested: true },
  'red-hat': { ...createServiceProfile('Red Hat'), ...setQuotaVariable('/etc/etcd/etcd.conf') },
  'config-file': {
    ...genericProfile,
    name: 'etcd config file',
    quotaSetting: (bytes) => `set quota-backend-bytes: ${bytes} in its config file, and restart etcd`,
  },
  'kube-apiserver': { ...genericProfile, name: 'kube-apiserver' },
} as const satisfies Readonly<Record<string, DistributionProfile>>;

export type DistributionId = keyof typeof distributionProfiles;

export const getDistributionProfile = (id: DistributionId | undefined): DistributionProfile =>
  id === undefined ? genericProfile : distributionProfiles[id];

/** Uses the unit that discovery found for starting etcd and for showing its state. */
export function applyUnit(profile: DistributionProfile, unit: ServiceUnit | undefined): DistributionProfile {
  if (unit === undefined) return profile;
  const name = quoteShellArg(unit.name);
  const unmask = unit.isMasked ? `systemctl unmask ${name} && ` : '';
  const supervisor = { start: `${unmask}systemctl start ${name}`, restart: `${unmask}systemctl restart ${name}` };
  return { ...profile, supervisor, statusCommand: `systemctl status ${name}` };
}

export const getBackupLocations = (id: DistributionId | undefined): BackupLocations =>
  getDistributionProfile(id).backups ?? { directories: backupDirs };

/** Without a distribution, as with `--endpoints`, any of their kubeconfigs could be on this host. */
export function listKubeconfigs(id: DistributionId | undefined): readonly string[] {
  const profiles: readonly DistributionProfile[] = id
    ? [distributionProfiles[id]]
    : Object.values(distributionProfiles);
  return [...new Set(profiles.flatMap(({ kubeconfig }) => kubeconfig ?? []))];
}
