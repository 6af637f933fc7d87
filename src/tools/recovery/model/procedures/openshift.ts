import type { Optional } from '../../../../model/core/step.ts';
import type { DataFile } from '../data-file.ts';
import { createStage } from '../guide.ts';
import { type Precondition, requireCopied, requirePath } from '../steps/preconditions.ts';
import { moveDataAside, runIfExists, sh, toShellPaths, waitForExit } from '../steps/shell.ts';
import { type GuardedStep, type RescueStep, renderStep } from '../steps/step-record.ts';
import {
  createRemoveStep,
  linkSource,
  requireOldMember,
  requireRestoreSpace,
  waitForKubelet,
  warnIfUnguarded,
} from './common-steps.ts';
import { createLiveCopyStage } from './guide-only.ts';
import type { JoinContext, RebuildContext, RecoveryProcedure } from './procedure.ts';

export const openShiftProcedure: RecoveryProcedure = {
  addsMember: () => true,
  rebuild: (context) => [
    createLiveCopyStage(context),
    createStage('start', `Restore quorum on ${context.self.label}`, listRestoreSteps(context)),
  ],
  remove: (context) => [!context.isNewHost && createStopStep(context), createRemoveStep(context)],
  join: listJoinSteps,
  manualUndo:
    "If you have run no restore script, the data is unchanged. Otherwise the operator owns etcd's pod, so ask Red Hat how to go back to the copy in /var/lib/etcd-rescue",
};

const noUndo = 'There is none, but the copy keeps the old data.';

function listRestoreSteps(context: RebuildContext): Optional<RescueStep>[] {
  const { self, from } = context;
  if (from?.database?.checksum === 'none')
    return [`OpenShift cannot restore ${from.path}. Pass a snapshot of cluster-backup.sh with --from`];
  return [
    from
      ? "Read Red Hat's restore guide first, whose steps depend on the release"
      : "Before 4.18, or on two nodes with fencing, follow Red Hat's guide instead",
    from ? createBackupRestoreStep(context, from) : createQuorumRestoreStep(context),
    `Recreate the lost machines one at a time, but never that of ${self.label}. Then run oc adm wait-for-stable-cluster`,
  ];
}

/** Both scripts change the database, so neither runs twice. */
function requireUnrestored({ host, local, requireNext }: RebuildContext): Optional<Precondition>[] {
  const hasData = local !== undefined && requirePath(toShellPaths(host).member, 'the restore has begun');
  return [hasData, requireCopied(host), requireNext('start')];
}

const createQuorumRestoreStep = (context: RebuildContext): GuardedStep =>
  renderStep({
    host: context.self,
    paths: context.host,
    requires: requireUnrestored(context),
    commands: ['/usr/local/bin/quorum-restore.sh'],
    effect: `This restarts etcd without the other members. ${context.loss}`,
    undo: noUndo,
  });

/** The script takes the last snapshot and archive of a directory, and reads the archive after it moved the data. */
function createBackupRestoreStep(context: RebuildContext, { path }: DataFile): GuardedStep {
  const { self, host, loss } = context;
  const [, directory = '', suffix = ''] = /^(.*)\/(?:snapshot(.*)\.db|[^/]*)$/.exec(path) ?? [];
  const archive = sh`${`${directory}/static_kuberesources${suffix}.tar.gz`}`;
  return renderStep({
    host: self,
    paths: host,
    longPath: path,
    requires: [
      ...requireUnrestored(context),
      { test: `a=${archive}; tar -tzf "$a" > /dev/null`, failure: 'the archive is unreadable' },
      ...requireRestoreSpace(context, { hasExtraCopy: true }),
    ],
    commands: [
      `b=$(mktemp -dp ${toShellPaths(host).workDir})`,
      'cp "$a" "$b"',
      sh`cp ${path} "$b"/snapshot.db`,
      linkSource(context),
      '/usr/local/bin/cluster-restore.sh "$b"',
    ],
    effect: `This replaces /var/lib/etcd-backup/member with the data, and restores. ${loss}`,
    undo: noUndo,
  });
}

function createStopStep(context: JoinContext): GuardedStep {
  const paths = { dataDir: '/var/lib/etcd' };
  const stop = runIfExists('manifests/etcd-pod.yaml', 'mv manifests/etcd-pod.yaml .');
  return renderStep({
    host: context.target,
    paths,
    requires: [requireOldMember(context, paths)],
    commands: ['cd /etc/kubernetes', stop, waitForKubelet, waitForExit(paths), ...moveDataAside(paths)],
    remark: 'if it is up',
    effect: "This moves etcd's manifest and data aside.",
    undo: 'Move both back.',
  });
}

const patchOperator = (spec: string): string => `oc patch etcd/cluster --type=merge -p '{"spec":${spec}}'`;

const disableQuorumGuard = patchOperator(
  '{"unsupportedConfigOverrides":{"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}}',
);
const enableQuorumGuard = patchOperator('{"unsupportedConfigOverrides":null}');

function listJoinSteps({ target: { label }, via, isNewHost, requireNext }: JoinContext): Optional<RescueStep>[] {
  const stillPlanned = requireNext('join');
  const secrets = ['peer', 'serving', 'serving-metrics'].map((kind) => sh`etcd-${kind}-${label}`).join(' ');
  const redeploy = [patchOperator(`{"forceRedeploymentReason":"recovery-'"$(date +%s)"'"}`), enableQuorumGuard];
  const effect = isNewHost
    ? `This turns the quorum guard off, and deletes the certificates of ${label}.`
    : `This renews the certificates of ${label} and redeploys etcd, with the quorum guard off meanwhile.`;
  const step = renderStep({
    host: stillPlanned ? `on ${via.label}` : undefined,
    requires: [stillPlanned],
    commands: [
      disableQuorumGuard,
      `oc delete secret -n openshift-etcd --ignore-not-found ${secrets}`,
      ...(isNewHost ? [] : redeploy),
    ],
    effect: effect + warnIfUnguarded(stillPlanned),
    undo: 'Set unsupportedConfigOverrides to null. The operator issues new certificates.',
  });
  return [
    "Compare this with Red Hat's guide for replacing an unhealthy etcd member",
    step,
    isNewHost && { where: `recreate the machine of ${label}, and then turn the guard on`, command: enableQuorumGuard },
  ];
}
