import { type CommandStep, onHost, type Step } from '../basics/step.ts';
import { shellWord } from './command-line.ts';
import { type CommandPlace, talosctl } from './endpoint.ts';
import type { ConnectionSettings } from './etcdctl.ts';

/** How a distribution makes a new cluster of one member and its data, when the quorum is lost for good. */
export type NewCluster = {
  /** Saves the data, where `etcdoc snapshot` is not the way. */
  readonly save?: ((left: CommandPlace) => readonly CommandStep[]) | undefined;
  /** All that follows, up to the return of the other members. */
  readonly steps: (left: CommandPlace, found: ConnectionSettings) => readonly Step[];
};

/** RKE2 and K3s. */
export const clusterReset = (id: 'k3s' | 'rke2', unit: string): NewCluster => ({
  steps: (left, { dataDir }) => {
    const db = shellWord(dataDir?.replace(/\/etcd\/?$/, '') ?? `/var/lib/rancher/${id}/server/db`);
    return [
      onHost('on every server that still runs', `systemctl stop ${unit}`),
      `on ${left.label}: if its configuration has "server:", take that out, or the next step is refused`,
      onHost(left, `${id} server --cluster-reset`, 'keeps the data of this server, forgets the others'),
      onHost(left, `systemctl start ${unit}`),
      onHost('on each other server that has it', `mv ${db} ${db}.old`, 'or it would be the old cluster again'),
      `start those one at a time, each with "server:" set to ${left.label} and without "cluster-init:": they join anew`,
    ];
  },
});

/** The recovery wipes the node, and with it a file that a pod there has saved. */
export const talosRecovery: NewCluster = {
  save: (left) => [
    { command: talosctl(left, 'etcd snapshot backup.db') },
    { where: 'if that fails without a quorum', command: talosctl(left, 'cp /var/lib/etcd/member/snap/db .') },
  ],
  steps: (left) => [
    { command: 'etcdoc inspect FILE', remark: 'backup.db or db; go on only if it is whole: it will be the only copy' },
    {
      command: talosctl(left, 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL'),
      remark: 'the same on every other control-plane node that still runs',
    },
    { command: talosctl(left, 'service etcd'), remark: 'until it says Preparing, on all of them' },
    {
      command: talosctl(left, 'bootstrap --recover-from=backup.db'),
      remark: 'with the copied file: --recover-from=db --recover-skip-hash-check',
    },
    'install the lost nodes anew with their machine configuration: they join by themselves',
  ],
};

export const openShiftRecovery: NewCluster = {
  steps: (left) => [
    onHost(left, 'sudo -E /usr/local/bin/quorum-restore.sh', 'by SSH; keeps the data of this node'),
    `an older OpenShift lacks that script: there run cluster-backup.sh --force DIR on ${left.label} now, then cluster-restore.sh DIR as its guide says`,
    `make the machines of the lost nodes anew, one at a time, and never that of ${left.label}: the operator adds them`,
    { command: 'oc adm wait-for-stable-cluster' },
  ],
};

export const k0sRecovery: NewCluster = {
  steps: (left, { dataDir = '/var/lib/k0s/etcd' }) => [
    onHost(left, 'k0s backup --save-path .', 'go on only if it has written an archive'),
    onHost('on every controller that still runs', 'k0s stop'),
    onHost(left, `mv ${shellWord(dataDir)} ${shellWord(`${dataDir}.old`)}`),
    onHost(left, 'k0s restore ARCHIVE && k0s start', 'the archive of just now'),
    onHost(left, 'k0s token create --role=controller', 'install the other controllers anew with it, one at a time'),
  ],
};

/** Where the way of the distribution is not one of a few commands. */
export const byItsGuide = (hint: string): NewCluster => ({
  steps: () => [`keep that file, and follow the guide of the distribution for a lost quorum: ${hint}`],
});
