import type { Optional } from '../../../../model/core/step.ts';
import { joinHostPort, parseUrlHost } from '../../../../util/address.ts';
import { quoteShellArg } from '../../../../util/strings.ts';
import type { RescueHost } from '../evidence.ts';
import { requireNoPath, requirePath } from '../steps/preconditions.ts';
import { limitWait, sh, toShellPaths } from '../steps/shell.ts';
import { type GuardedStep, type RescueStep, renderStep } from '../steps/step-record.ts';
import { createJoinStep, createRemoveStep, requireOldMember, startHint, warnIfUnguarded } from './common-steps.ts';
import { moveMemberFiles, putBackDirectory } from './old-directories.ts';
import type { JoinContext, RecoveryProcedure } from './procedure.ts';
import { listResetStages } from './rancher-reset.ts';
import { describeRancherServer, type RancherServer } from './rancher-server.ts';

const dropInName = 'zz-rejoin.yaml';

export function createRancherProcedure(product: 'rke2' | 'k3s', host: RescueHost | undefined): RecoveryProcedure {
  const server = describeRancherServer(product, host);
  return {
    service: server,
    rebuild: (context) => listResetStages(server, context),
    remove: (context) => listRemovalSteps(server, context),
    join: (context) => (context.isNewHost ? listNewHostSteps(server, context) : listRejoinSteps(server, context)),
    addsMember: () => true,
    afterJoin: `If that host has ${server.config}.d/${dropInName}, move "server:" and the token to its regular configuration, and delete the file`,
    // A reset renames the whole data directory, so what a rejoin left inside the current one is newer.
    putBack: (paths, _, oldIds) => {
      const { data } = toShellPaths(paths);
      return putBackDirectory(paths, [`${data}-old`, `${data}/old`], oldIds);
    },
  };
}

/** A server that notices its removal drops its data when systemd restarts it, and can then create a second cluster. */
function listRemovalSteps(server: RancherServer, context: JoinContext): Optional<RescueStep>[] {
  const { target, via, isNewHost } = context;
  if (target.sample.name === '') return [createRemoveStep(context)];
  const stop =
    !isNewHost &&
    renderStep({
      host: target,
      paths: server.paths,
      requires: [requireOldMember(context, server.paths)],
      commands: [...writeDropIn(server, context), server.stop],
      remark: 'if up',
      effect: `This adds ${dropInName} and stops ${server.scope ?? 'etcd'}.`,
      undo: 'Start it.',
    });
  const areNodesKnown = via.sample.node !== undefined;
  if (areNodesKnown && target.sample.node === undefined) return [stop, createRemoveStep(context)];
  return [
    stop,
    createDeleteNodeStep(context, 'remove', 'This deletes the member, the Node and its labels.'),
    !areNodesKnown && `If it stays listed for a minute, run etcdctl member remove ${target.sample.id}`,
  ];
}

function createDeleteNodeStep(context: JoinContext, stage: 'remove' | 'join', effect: string): GuardedStep {
  const { target, via, commands, requireNext } = context;
  const stillPlanned = requireNext(stage);
  return renderStep({
    host: `on ${via.label}`,
    requires: [stillPlanned],
    commands: [commands.kubectl(sh`delete node ${target.label} --ignore-not-found`).command],
    effect: effect + warnIfUnguarded(stillPlanned),
    undo: 'Rejoin it.',
  });
}

const toServerUrl = ({ product }: RancherServer, { via }: JoinContext): string =>
  `https://${joinHostPort(parseUrlHost(via.sample.peerUrls[0] ?? '') ?? via.label, product === 'rke2' ? 9345 : 6443)}`;

/** Without data, `server:` and a token, a server creates a new cluster. The first server usually sets neither. */
function writeDropIn(server: RancherServer, context: JoinContext): string[] {
  const config = quoteShellArg(server.config) === server.config ? '$c' : '"$c"';
  return [
    sh`c=${server.config}`,
    `mkdir -p ${config}.d`,
    context.isNewHost ? `chmod 600 ${config}.token` : `cp -p ${server.token} ${config}.token`,
    `{ echo ${sh`${`server: ${toServerUrl(server, context)}`}`}; echo "token-file: $c.token"; } > ${config}.d/${dropInName}`,
  ];
}

function listRejoinSteps(server: RancherServer, context: JoinContext): Optional<RescueStep>[] {
  const { paths, product } = server;
  const step = createJoinStep(context, {
    paths,
    service: server,
    configure: { commands: writeDropIn(server, context), file: dropInName },
    move: { commands: moveMemberFiles(paths, `${toShellPaths(paths).data}/old`), to: 'etcd/old-TIME' },
  });
  return [
    'If it has created a cluster of its own, reinstall it and add --new-host',
    // A flag overrides the config file.
    product === 'k3s' && `If its unit has --server, change that to ${toServerUrl(server, context)}`,
    step,
  ];
}

function listNewHostSteps(server: RancherServer, context: JoinContext): Optional<RescueStep>[] {
  const { target, via, newId } = context;
  const { product, root, config, paths, unit } = server;
  const start = renderStep({
    host: target,
    paths,
    requires: [
      requireNoPath(toShellPaths(paths).member, 'it was started before'),
      requirePath(sh`${config}.token`, 'copy the token first'),
    ],
    commands: [...writeDropIn(server, context), `{ ${limitWait(`systemctl enable --now ${unit}`)}; }`],
    remark: startHint,
    effect: `This adds ${dropInName} and starts the server.`,
    undo: 'Delete its Node.',
  });
  return [
    // Once the new server is a member, the Node can be its own.
    newId === undefined && createDeleteNodeStep(context, 'join', 'This deletes the old Node.'),
    `Install the same ${product} release and configuration on ${target.label}, but do not start it. Copy ${root}/server/token from ${via.label} to ${config}.token`,
    start,
  ];
}
