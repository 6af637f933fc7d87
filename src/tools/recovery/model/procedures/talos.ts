import { buildTalosctl } from '../../../../model/commands/endpoint.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';
import { requireNoPath, requirePath } from '../steps/preconditions.ts';
import { sh } from '../steps/shell.ts';
import { type GuardedStep, type RescueTarget, renderStep } from '../steps/step-record.ts';
import { warnUntestedWipe } from './common-steps.ts';
import type { JoinContext, RebuildContext, RecoveryProcedure } from './procedure.ts';

/** The reset wipes the node, so all copies go to the host where talosctl runs. */
export const talosProcedure: RecoveryProcedure = {
  addsMember: () => true,
  rebuild: listBootstrapStages,
  join: (context) =>
    context.isNewHost
      ? [`Apply the control-plane machine configuration to ${context.target.label}. Do not run talosctl bootstrap`]
      : [createRejoinStep(context)],
  manualUndo:
    'Before the wipe, the data is unchanged. After it, Talos can only bootstrap a new cluster. To restore the old data in that way, pass etcd-copy/member/snap/db with --from',
};

const [copy, copiedDatabase] = ['etcd-copy', 'etcd-copy/member/snap/db'];

function listBootstrapStages({ self, from, programs, loss }: RebuildContext): Stage<RebuildStageId>[] {
  const isServing = self.sample.status !== undefined;
  const own = isServing ? `${copy}/snapshot.db` : copiedDatabase;
  const file = from ? sh`${from.databasePath}` : own;
  const hasHash = from ? from.database?.checksum === 'right' : isServing;
  const save = renderStep({
    requires: [requireNoPath(copy, `${copy} already exists`)],
    commands: [
      `rm -rf ${copy}.part`,
      `mkdir -m 700 ${copy}.part`,
      buildTalosctl(self, `cp /var/lib/etcd ${copy}.part`),
      isServing && buildTalosctl(self, `etcd snapshot ${copy}.part/snapshot.db`),
      `mv ${copy}.part ${copy}`,
    ],
    effect: `This creates ${copy} in the current directory. The node does not change.`,
    undo: 'None is needed.',
  });
  const wipe = renderStep({
    requires: [
      { test: `${programs.etcdoc} inspect ${file}`, failure: 'there is no intact data to restore' },
      {
        test: `${buildTalosctl(self, 'read /var/lib/etcd/member/snap/db')} | cmp -s - ${copiedDatabase}`,
        failure: 'the node does not have the data that was copied',
      },
    ],
    commands: listWipeCommands(self),
    effect: `${describeWipe(self)} ${loss}`,
    undo: `There is none. The old data is then only in ${copy}.`,
  });
  // Talos rejects a bootstrap only while the node has data, which it also lacks during a later replacement.
  const marker = `${copy}/bootstrapped`;
  const bootstrap = renderStep({
    requires: [requirePath(copy, 'copy the data first'), requireNoPath(marker, 'it was already bootstrapped')],
    commands: [
      buildTalosctl(self, `bootstrap --recover-from=${file}${hasHash ? '' : ' --recover-skip-hash-check'}`),
      `touch ${marker}`,
    ],
    effect: 'This starts the new cluster, which accepts writes at once.',
    undo: 'There is none, except to rebuild again.',
  });
  return [
    createStage('copy', `Copy the data of ${self.label} to your workstation`, [save]),
    createStage('install', 'Wipe etcd on every control-plane node that is still running', [
      wipe,
      'For each other such node, repeat the copy and the wipe with its address, in another directory',
      // Since 1.15, Talos registers the service only when etcd is about to start, and rejects a bootstrap in `preparing`.
      {
        command: buildTalosctl(self, 'get etcdmembershipstatus'),
        remark: 'on Talos 1.15 or later, wait until it shows joining on all of them',
      },
      {
        command: buildTalosctl(self, 'service etcd'),
        remark: 'before Talos 1.15, wait until it shows Preparing on all of them',
      },
    ]),
    createStage('start', `Bootstrap etcd on ${self.label} from the copy`, [
      bootstrap,
      'Reinstall the lost nodes with their machine configuration. They join automatically',
      { where: 'once they have joined', command: `${programs.etcdoc} diagnose hashkv` },
    ]),
  ];
}

function createRejoinStep({ target, via }: JoinContext): GuardedStep {
  const saved = `etcd-${target.label}-old`;
  const isListed = sh`echo "$m" | grep -qF ${target.sample.peerUrls[0] ?? ''}`;
  return renderStep({
    requires: [
      { test: `m=$(${buildTalosctl(via, 'etcd members')})`, failure: 'the members are unknown' },
      { test: `! ${isListed}`, failure: `${target.label} is a member` },
    ],
    commands: [
      sh`o=${saved}-$(date +%s)`,
      'mkdir -m 700 "$o"',
      buildTalosctl(target, 'cp /var/lib/etcd "$o"'),
      ...listWipeCommands(target),
    ],
    effect: `${describeWipe(target)} It first copies the data to ${saved}-TIME here.`,
    undo: 'There is none. The node joins by itself.',
  });
}

/** Since Talos 1.14, etcd can have a partition of its own. Only then does its volume have a location. */
const listWipeCommands = (node: RescueTarget): string[] => [
  `v=$(${buildTalosctl(node, 'get volumestatus ETCD -o yaml')} | grep -q ' location: /' && echo ETCD || echo EPHEMERAL)`,
  buildTalosctl(node, 'reset --graceful=false --reboot --system-labels-to-wipe=$v'),
];

const describeWipe = ({ label }: RescueTarget): string =>
  `This reboots ${label} and wipes its ETCD partition, or else EPHEMERAL with all local pod data. ${warnUntestedWipe('Talos')}`;
