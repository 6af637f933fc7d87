import { type CommandStep, onHost, type Step } from '../basics/step.ts';
import { shellWord } from './command-line.ts';
import { type CommandPlace, hostIn, talosctl } from './endpoint.ts';
import type { ConnectionSettings } from './etcdctl.ts';

/** How a distribution makes a new cluster of one member and its data, when the quorum is lost for good. */
export type NewCluster = {
  /** Saves the data, where `etcdoc snapshot` is not the way. */
  readonly save?: ((left: CommandPlace) => readonly CommandStep[]) | undefined;
  /** All that follows, up to the return of the other members. */
  readonly steps: (left: CommandPlace, found: ConnectionSettings) => readonly Step[];
};

/** How a host without data joins the existing cluster, on distributions where a plain start would found a new one. */
export type Rejoin = {
  /** Stops etcd on a host. */
  readonly stop: string;
  readonly join: (who: string, peer: CommandPlace | undefined) => readonly Step[];
};

const foundsNewCluster = 'it would create a second, empty cluster';

export const rancherJoin = (id: 'k3s' | 'rke2', unit: string): Rejoin => ({
  // Stopping the unit of RKE2 leaves etcd running.
  stop: id === 'rke2' ? 'rke2-killall.sh' : `systemctl stop ${unit}`,
  join: (who, peer) => {
    const host = hostIn(peer?.sample.peerUrls?.[0] ?? '') ?? 'OTHER_SERVER';
    const server = `https://${host.includes(':') ? `[${host}]` : host}:${id === 'rke2' ? 9345 : 6443}`;
    const withoutInit = id === 'k3s' ? ', and remove "cluster-init:"' : '';
    return [
      `On ${who}, set "server: ${server}" and "token:" in /etc/rancher/${id}/config.yaml${withoutInit}. Without "server:" ${foundsNewCluster}`,
      onHost(`on ${who}`, `systemctl start ${unit}`, 'the node joins, and the distribution adds the member'),
    ];
  },
});

export const k0sJoin: Rejoin = {
  stop: 'k0s stop',
  join: (who) => [
    onHost('on a healthy controller', 'k0s token create --role=controller'),
    `On ${who}, run k0s reset and install the controller with that token. Without a token ${foundsNewCluster}`,
  ],
};

export const kubeadmJoin: Rejoin = {
  stop: 'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.old',
  join: (who) => [
    `On ${who}, run kubeadm reset, then kubeadm join --control-plane. Do not restore the old manifest: on the first node ${foundsNewCluster}`,
  ],
};

/** RKE2 and K3s. */
export const clusterReset = (id: 'k3s' | 'rke2', unit: string): NewCluster => ({
  steps: (left, { dataDir }) => {
    const db = shellWord(dataDir?.replace(/\/etcd\/?$/, '') ?? `/var/lib/rancher/${id}/server/db`);
    return [
      onHost('on every server that is still running', `systemctl stop ${unit}`),
      `On ${left.label}, remove "server:" from the configuration if it is set, or the next step fails`,
      onHost(
        left,
        // A reset without a snapshot uses --force-new-cluster, after which members that join can hold different data.
        `${id} server --cluster-reset --cluster-reset-restore-path="$PWD/backup.db" --etcd-s3=false`,
        'restores the snapshot that you just took, and keeps the old data directory',
      ),
      onHost(left, `systemctl start ${unit}`),
      'Keep the lost hosts powered off until their data is moved away, or they would form the old cluster again',
      onHost('on each other server that has it', `mv ${db} ${db}.old`),
      ...rancherJoin(id, unit).join('each other server, one at a time', left),
      `On ${left.label}, set "server:" to another server, so that it never creates a new cluster by mistake`,
    ];
  },
});

/** The recovery wipes the node, and with it a file that a pod there has saved. */
export const talosRecovery: NewCluster = {
  save: (left) => [
    { command: talosctl(left, 'etcd snapshot backup.db') },
    { where: 'if that fails without quorum', command: talosctl(left, 'cp /var/lib/etcd/member/snap/db .') },
  ],
  steps: (left) => [
    {
      command: 'etcdoc inspect FILE',
      remark: 'backup.db or db; continue only if it is intact, because it will be the only copy',
    },
    {
      command: talosctl(left, 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL'),
      remark: 'repeat on every other control-plane node that is still running',
    },
    { command: talosctl(left, 'service etcd'), remark: 'wait until it shows Preparing on all of them' },
    {
      command: talosctl(left, 'bootstrap --recover-from=backup.db'),
      remark: 'with the copied file: --recover-from=db --recover-skip-hash-check',
    },
    'Reinstall the lost nodes with their machine configuration. They join automatically',
  ],
};

export const openShiftRecovery: NewCluster = {
  steps: (left) => [
    onHost(left, 'sudo -E /usr/local/bin/quorum-restore.sh', "over SSH; keeps this node's data"),
    `If an older OpenShift lacks that script, run cluster-backup.sh --force DIR on ${left.label} now, then cluster-restore.sh DIR as its guide describes`,
    `Recreate the machines of the lost nodes one at a time, but never that of ${left.label}. The operator adds them`,
    { command: 'oc adm wait-for-stable-cluster' },
  ],
};

export const k0sRecovery: NewCluster = {
  steps: (left, { dataDir = '/var/lib/k0s/etcd' }) => [
    onHost(left, 'k0s backup --save-path .', 'continue only if it wrote an archive'),
    onHost('on every controller that is still running', 'k0s stop'),
    onHost(left, `mv ${shellWord(dataDir)} ${shellWord(`${dataDir}.old`)}`),
    onHost(left, 'k0s restore ARCHIVE && k0s start', 'use the archive that you just created'),
    onHost(
      left,
      'k0s token create --role=controller',
      'reinstall the other controllers with this token, one at a time',
    ),
  ],
};

/** Where the way of the distribution is not one of a few commands. */
export const byItsGuide = (hint: string): NewCluster => ({
  steps: () => [`Keep that file, and follow the distribution's guide for quorum loss: ${hint}`],
});
