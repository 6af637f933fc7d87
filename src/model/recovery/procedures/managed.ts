import { parseUrlHost } from '../../../util/address.ts';
import { buildTalosctl } from '../../commands/endpoint.ts';
import { onHost, type Step } from '../../core/step.ts';
import { getRescuePaths } from '../evidence.ts';
import { createStage } from '../guide.ts';
import { chainCommands, moveAside, moveDataAside, runIfExists, sh } from '../steps/shell.ts';
import { type RescueTarget, renderStep } from '../steps/step-record.ts';
import {
  createCopyStage,
  createWorkDir,
  describeCopy,
  linkSource,
  undoRebuild,
  waitForKubelet,
} from './common-steps.ts';
import type { RebuildContext, RecoveryProcedure } from './procedure.ts';

/** The reset wipes the node, so all copies go to the host where talosctl runs. */
export const talosProcedure: RecoveryProcedure = {
  addsMember: () => true,
  rebuild: ({ self, from }) => {
    const isServing = self.sample.status !== undefined;
    const file = from?.databasePath ?? (isServing ? 'snapshot.db' : 'etcd-copy/member/snap/db');
    const hasHash = from ? from.database?.checksum === 'right' : isServing;
    const bootstrap = sh`bootstrap --recover-from=${file}` + (hasHash ? '' : ' --recover-skip-hash-check');
    return [
      createStage('copy', `Copy the data of ${self.label} to your workstation`, [
        isServing && { command: buildTalosctl(self, 'etcd snapshot snapshot.db') },
        { command: buildTalosctl(self, 'cp /var/lib/etcd etcd-copy') },
        { command: sh`etcdoc inspect ${file}`, remark: 'continue only if it is intact: it will be the only copy' },
      ]),
      createStage('install', 'Wipe etcd on every control-plane node that is still running', [
        ...listTalosWipeSteps(self),
        { command: buildTalosctl(self, 'service etcd'), remark: 'wait until it shows Preparing on all of them' },
      ]),
      createStage('start', `Bootstrap etcd on ${self.label} from the copy`, [
        { command: buildTalosctl(self, bootstrap) },
        'Reinstall the lost nodes with their machine configuration. They join automatically',
        { where: 'once they have joined', command: 'etcdoc diagnose hashkv' },
      ]),
    ];
  },
  join: ({ target, isNewHost }) =>
    isNewHost
      ? [`Apply the control-plane machine configuration to ${target.label}. Do not run talosctl bootstrap`]
      : listTalosWipeSteps(target),
};

const listTalosWipeSteps = (node: RescueTarget): Step[] => [
  {
    command: buildTalosctl(node, 'get volumestatus ETCD'),
    remark: 'since Talos 1.14 this can show a partition; then wipe ETCD instead of EPHEMERAL',
  },
  { command: buildTalosctl(node, 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL') },
];

const patchOperator = (spec: string): string => `oc patch etcd/cluster --type=merge -p '{"spec":${spec}}'`;

export const openShiftProcedure: RecoveryProcedure = {
  addsMember: () => true,
  rebuild: (context) => {
    const { self, from } = context;
    const restore = from
      ? onHost(self, sh`sudo -E /usr/local/bin/cluster-restore.sh ${from.path.replace(/\/[^/]*$/, '')}`)
      : onHost(self, 'sudo -E /usr/local/bin/quorum-restore.sh', 'over SSH; OpenShift 4.18 and later');
    return [
      createLiveCopyStage(context),
      createStage('start', `Restore quorum on ${self.label}`, [
        from && "Read Red Hat's guide for restoring to a previous cluster state, whose steps depend on the release",
        "On a two-node cluster with fencing, follow Red Hat's two-node guide instead, because Pacemaker restores quorum",
        restore,
        !from &&
          "Before 4.18, run cluster-backup.sh --force DIR, then cluster-restore.sh DIR as Red Hat's guide describes",
        `Recreate the machines of the lost nodes one at a time, but never that of ${self.label}. The operator adds them`,
        { command: 'oc adm wait-for-stable-cluster' },
      ]),
    ];
  },
  remove: ({ target, via, commands, isNewHost }) => {
    const manifest = '/etc/kubernetes/manifests/etcd-pod.yaml';
    const stop = runIfExists(manifest, sh`mv ${manifest} /etc/kubernetes/etcd-pod.yaml.old`);
    return [
      commands.etcdctl(via, 'member remove', target.sample.id),
      !isNewHost &&
        renderStep({
          host: target,
          paths: { dataDir: '/var/lib/etcd' },
          commands: [stop, waitForKubelet, ...moveDataAside({ dataDir: '/var/lib/etcd' })],
          remark: 'if the host is up',
          effect: 'This stops etcd and renames its data.',
          undo: 'Rename both back.',
        }),
    ];
  },
  join: ({ target: { label }, isNewHost }) => [
    "Compare these steps with Red Hat's guide for replacing an unhealthy etcd member in your release",
    {
      command: patchOperator(
        '{"unsupportedConfigOverrides":{"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}}',
      ),
      remark: 'turns the quorum guard off',
    },
    {
      command: sh`oc delete secret -n openshift-etcd etcd-peer-${label} etcd-serving-${label} etcd-serving-metrics-${label}`,
    },
    isNewHost
      ? `Recreate the machine of ${label}`
      : { command: patchOperator(`{"forceRedeploymentReason":"recovery-'"$(date +%s)"'"}`) },
    { command: patchOperator('{"unsupportedConfigOverrides":null}'), remark: 'turns the quorum guard on again' },
  ],
};

export const k0sProcedure: RecoveryProcedure = {
  service: { stop: 'systemctl stop k0scontroller', start: 'systemctl start k0scontroller' },
  addsMember: () => true,
  rebuild: (context) => {
    const { self, host, from, hasSnapshot } = context;
    const { workDir } = getRescuePaths(host.dataDir);
    const backup = chainCommands(createWorkDir(host), sh`k0s backup --save-path ${workDir}`);
    const isServing = self.sample.status !== undefined && from === undefined;
    const copy = createCopyStage(context, { stop: chainCommands(isServing && backup, k0sProcedure.service?.stop) });
    if (from === undefined && !hasSnapshot)
      return [
        copy,
        createStage('start', `Start etcd on ${self.label} as a new cluster`, [
          'k0s restores only its own archives, and cannot create one now. To restore an older one, pass it with --from',
          'To keep this data instead, set spec.storage.etcd.extraArgs.force-new-cluster to "true" in k0s.yaml and start k0s. Then remove the setting and restart k0s before any controller joins. k0s does not support this officially',
        ]),
      ];
    const archive = from ? sh`${from.path}` : sh`${workDir}/k0s_backup_*.tar.gz`;
    const moveData = runIfExists(host.dataDir, moveAside(host.dataDir));
    return [
      copy,
      createStage('install', 'Restore the k0s backup', [
        renderStep({
          host: self,
          paths: host,
          commands: [`tar -tzf ${archive} > /dev/null`, linkSource(context), moveData, `k0s restore ${archive}`],
          effect: context.loss,
          undo: undoRebuild,
        }),
      ]),
      createStage('start', `Start k0s on ${self.label}`, [onHost(self, 'k0s start')]),
    ];
  },
  remove: ({ target, via, commands }) => {
    // Without an address, the controller would remove itself.
    const address = parseUrlHost(target.sample.peerUrls[0] ?? '');
    if (address === undefined) return [commands.etcdctl(via, 'member remove', target.sample.id)];
    return [onHost(via, sh`k0s etcd leave --peer-address ${address}`)];
  },
  join: ({ target, via, isNewHost }) => [
    !isNewHost && onHost(target, 'systemctl cat k0scontroller', 'note its flags'),
    !isNewHost &&
      renderStep({
        host: target,
        commands: ['systemctl stop k0scontroller', 'k0s reset', 'reboot'],
        effect: 'This deletes all k0s data on this host.',
        undo: 'There is none.',
      }),
    onHost(via, '(umask 077; k0s token create --role=controller --expiry=1h > /root/k0s-token)'),
    `Copy /root/k0s-token to ${target.label}. Without a token it would create a second cluster`,
    onHost(target, 'k0s install controller --token-file /root/k0s-token && k0s start', 'add the original flags'),
  ],
};

/** For a distribution whose own controller has to perform the recovery. */
export const createGuideProcedure = (quorumHint: string, memberHint: string): RecoveryProcedure => ({
  addsMember: () => true,
  rebuild: (context) => [
    createLiveCopyStage(context),
    createStage('start', "Follow the distribution's guide", [
      'Copy the data and the backups off this host',
      quorumHint,
    ]),
  ],
  remove: () => [memberHint],
  join: ({ target }) => [`Add ${target.label} as a new control-plane node. The distribution adds the member`],
});

/** Without quorum the database does not change, so it can be copied while etcd runs. */
const createLiveCopyStage = (context: RebuildContext) =>
  createStage(
    'copy',
    `Copy the data of ${context.self.label}`,
    [
      renderStep({
        host: context.self,
        paths: context.host,
        ...describeCopy(context),
        effect: 'The data does not change.',
        undo: undoRebuild,
      }),
    ],
    context.isCopied,
  );
