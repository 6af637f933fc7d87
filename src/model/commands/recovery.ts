import { joinHostPort, parseUrlHost } from '../../util/address.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { type CommandStep, onHost, type Step } from '../core/step.ts';
import { buildTalosctl, type CommandTarget } from './endpoint.ts';
import type { ConnectionSettings } from './etcdctl.ts';

/** How a distribution rebuilds the cluster from one surviving member after a permanent loss of quorum. */
export type RecoveryProcedure = {
  /** Saves the data, if `etcdoc snapshot` is not suitable. */
  readonly save?: ((survivor: CommandTarget) => readonly CommandStep[]) | undefined;
  /** The steps after saving, up to rejoining the other members. */
  readonly steps: (survivor: CommandTarget, connection: ConnectionSettings) => readonly Step[];
};

/** How a host without data joins the existing cluster, if a plain start would create a new one. */
export type RejoinProcedure = {
  readonly stopCommand: string;
  readonly join: (hostLabel: string, peer: CommandTarget | undefined) => readonly Step[];
};

const newClusterWarning = 'it would create a second, empty cluster';

export const createRancherJoin = (id: 'k3s' | 'rke2', unit: string): RejoinProcedure => ({
  // Stopping the RKE2 unit leaves etcd running.
  stopCommand: id === 'rke2' ? 'rke2-killall.sh' : `systemctl stop ${unit}`,
  join: (hostLabel, peer) => {
    const host = parseUrlHost(peer?.sample.peerUrls?.[0] ?? '') ?? 'OTHER_SERVER';
    const server = `https://${joinHostPort(host, id === 'rke2' ? 9345 : 6443)}`;
    const removeInitHint = id === 'k3s' ? ', and remove "cluster-init:"' : '';
    return [
      `On ${hostLabel}, set "server: ${server}" and "token:" in /etc/rancher/${id}/config.yaml${removeInitHint}. Without "server:" ${newClusterWarning}`,
      onHost(`on ${hostLabel}`, `systemctl start ${unit}`, 'the node joins, and the distribution adds the member'),
    ];
  },
});

export const k0sJoin: RejoinProcedure = {
  stopCommand: 'k0s stop',
  join: (hostLabel) => [
    onHost('on a healthy controller', 'k0s token create --role=controller'),
    `On ${hostLabel}, run k0s reset and install the controller with that token. Without a token ${newClusterWarning}`,
  ],
};

export const kubeadmJoin: RejoinProcedure = {
  stopCommand: 'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.old',
  join: (hostLabel) => [
    `On ${hostLabel}, run kubeadm reset, then kubeadm join --control-plane. Do not restore the old manifest: on the first node ${newClusterWarning}`,
  ],
};

export const createRancherRecovery = (id: 'k3s' | 'rke2', unit: string): RecoveryProcedure => ({
  steps: (survivor, { dataDir }) => {
    const db = quoteShellArg(dataDir?.replace(/\/etcd\/?$/, '') ?? `/var/lib/rancher/${id}/server/db`);
    return [
      onHost('on every server that is still running', `systemctl stop ${unit}`),
      `On ${survivor.label}, remove "server:" from the configuration if it is set, or the next step fails`,
      onHost(
        survivor,
        // A reset without a snapshot uses --force-new-cluster, after which members that join can hold different data.
        `${id} server --cluster-reset --cluster-reset-restore-path="$PWD/backup.db" --etcd-s3=false`,
        'restores the snapshot that you just took, and keeps the old data directory',
      ),
      onHost(survivor, `systemctl start ${unit}`),
      'Keep the lost hosts powered off until their data is moved away, or they would form the old cluster again',
      onHost('on each other server that has it', `mv ${db} ${db}.old`),
      ...createRancherJoin(id, unit).join('each other server, one at a time', survivor),
      `On ${survivor.label}, set "server:" to another server, so that it never creates a new cluster by mistake`,
    ];
  },
});

/** The recovery wipes the node, including any snapshot that a pod saved there. */
export const talosRecovery: RecoveryProcedure = {
  save: (survivor) => [
    { command: buildTalosctl(survivor, 'etcd snapshot backup.db') },
    { where: 'if that fails without quorum', command: buildTalosctl(survivor, 'cp /var/lib/etcd/member/snap/db .') },
  ],
  steps: (survivor) => [
    {
      command: 'etcdoc inspect FILE',
      remark: 'backup.db or db; continue only if it is intact, because it will be the only copy',
    },
    {
      command: buildTalosctl(survivor, 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL'),
      remark: 'repeat on every other control-plane node that is still running',
    },
    { command: buildTalosctl(survivor, 'service etcd'), remark: 'wait until it shows Preparing on all of them' },
    {
      command: buildTalosctl(survivor, 'bootstrap --recover-from=backup.db'),
      remark: 'with the copied file: --recover-from=db --recover-skip-hash-check',
    },
    'Reinstall the lost nodes with their machine configuration. They join automatically',
  ],
};

export const openShiftRecovery: RecoveryProcedure = {
  steps: (survivor) => [
    onHost(survivor, 'sudo -E /usr/local/bin/quorum-restore.sh', "over SSH; keeps this node's data"),
    `If an older OpenShift lacks that script, run cluster-backup.sh --force DIR on ${survivor.label} now, then cluster-restore.sh DIR as its guide describes`,
    `Recreate the machines of the lost nodes one at a time, but never that of ${survivor.label}. The operator adds them`,
    { command: 'oc adm wait-for-stable-cluster' },
  ],
};

export const k0sRecovery: RecoveryProcedure = {
  steps: (survivor, { dataDir = '/var/lib/k0s/etcd' }) => [
    onHost(survivor, 'k0s backup --save-path .', 'continue only if it wrote an archive'),
    onHost('on every controller that is still running', 'k0s stop'),
    onHost(survivor, `mv ${quoteShellArg(dataDir)} ${quoteShellArg(`${dataDir}.old`)}`),
    onHost(survivor, 'k0s restore ARCHIVE && k0s start', 'use the archive that you just created'),
    onHost(
      survivor,
      'k0s token create --role=controller',
      'reinstall the other controllers with this token, one at a time',
    ),
  ],
};

/** For distributions whose recovery takes more than a few commands. */
export const referToGuide = (hint: string): RecoveryProcedure => ({
  steps: () => [`Keep that file, and follow the distribution's guide for quorum loss: ${hint}`],
});
