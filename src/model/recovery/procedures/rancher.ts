import { joinHostPort, parseUrlHost } from '../../../util/address.ts';
import { getRancherRoot } from '../../commands/distributions.ts';
import { isPresent, type Optional, onHost, prefixStep } from '../../core/step.ts';
import { getRescuePaths, type RescueHost } from '../evidence.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';
import { moveAside, runIfExists, sh, toShellPaths } from '../steps/shell.ts';
import { type RescueStep, renderStep } from '../steps/step-record.ts';
import {
  createCopyStage,
  createJoinStep,
  createStartStage,
  linkSource,
  listInstallPreconditions,
  undoRebuild,
} from './common-steps.ts';
import type { JoinContext, RebuildContext, RecoveryProcedure } from './procedure.ts';

type Product = 'rke2' | 'k3s';

export function createRancherProcedure(product: Product, host: RescueHost | undefined): RecoveryProcedure {
  const server = describeServer(product, host);
  return {
    service: server,
    rebuild: (context) => listResetStages(server, context),
    remove: ({ target, via, commands }) => {
      const removeMember = commands.etcdctl(via, 'member remove', target.sample.id);
      if (target.sample.name === '') return [removeMember];
      const deleteNode = commands.kubectl(sh`delete node ${target.label}`).command;
      return [
        onHost(via, deleteNode, 'also removes the member; labels that were set by hand are lost'),
        prefixStep('only if the member is still listed after a minute', removeMember, ', '),
      ];
    },
    join: (context) => listJoinSteps(server, context),
    addsMember: () => true,
  };
}

type Server = ReturnType<typeof describeServer>;

function describeServer(product: Product, host: RescueHost | undefined) {
  const unit = product === 'rke2' ? 'rke2-server' : 'k3s';
  const root = getRancherRoot(product, host?.dataDir);
  const isMoved = root !== getRancherRoot(product, undefined);
  const { binDir = '', config = `/etc/rancher/${product}/config.yaml` } = host?.rancher ?? {};
  // Stopping the RKE2 unit leaves etcd running.
  const killAll = (isMoved ? sh`RKE2_DATA_DIR=${root} ` : '') + sh`${`${binDir}rke2-killall.sh`}`;
  const stop = product === 'rke2' ? killAll : `systemctl stop ${unit}`;
  const scope = product === 'rke2' ? 'all pods on this host' : undefined;
  return { product, unit, root, isMoved, binDir, config, scope, stop, start: `systemctl start --no-block ${unit}` };
}

/** A reset without a snapshot uses --force-new-cluster, after which members that join can hold different data. */
function listResetStages(server: Server, context: RebuildContext): Stage<RebuildStageId>[] {
  const { self, host, from, hasSnapshot } = context;
  const { workDir, snapshot } = getRescuePaths(host.dataDir);
  const database = from?.databasePath ?? (hasSnapshot ? snapshot : `${workDir}/member/snap/db`);
  // The reset requires the SHA-256 trailer that a database from a data directory lacks.
  const lacksHash = from ? from.database?.checksum === 'none' : !hasSnapshot;
  const file = lacksHash ? `${workDir}/restore.db` : database;
  const reset = [
    sh`${server.binDir + server.product} server --cluster-reset --cluster-reset-restore-path=${file} --etcd-s3=false`,
    // The reset refuses to run while `server:` is set, and a flag overrides the config file.
    '--server=',
    server.isMoved && sh`--data-dir=${server.root}`,
  ];
  const step = renderStep({
    host: self,
    paths: host,
    requires: listInstallPreconditions(context),
    commands: [
      lacksHash && sh`cp ${database} ${file} && openssl dgst -sha256 -binary ${database} >> ${file}`,
      // The reset moves the data away before it validates the snapshot.
      context.programs.etcdoc + sh` inspect ${file}`,
      linkSource(context),
      reset.filter(isPresent).join(' '),
    ],
    effect: `This renames the old data to etcd-old-TIME, and restores. ${context.loss}`,
    undo: undoRebuild,
  });
  return [
    // The token decrypts the certificates in the snapshot.
    createCopyStage(context, server, sh`cp -p ${server.root}/server/token ${workDir}/`),
    createStage('install', 'Reset the cluster to one member with this data', [
      host.rancher?.hasUnitSettings === true &&
        onHost(self, `systemctl cat ${server.unit}`, 'give the reset the same flags and variables, except --server'),
      from && 'If this host was reinstalled, first set "token:" in its configuration to that of the old cluster',
      step,
      `If the reset fails, rename ${host.dataDir}-old-TIME back to ${host.dataDir} before any start`,
    ]),
    createStartStage(self, host, server.start),
  ];
}

/** Without data, `server:` and a token, a server creates a new cluster. The first server usually sets neither. */
function listJoinSteps(server: Server, context: JoinContext): Optional<RescueStep>[] {
  const { target, via, commands, isNewHost } = context;
  const { product, root, config } = server;
  const address = parseUrlHost(via.sample.peerUrls[0] ?? '') ?? via.label;
  const url = `https://${joinHostPort(address, product === 'rke2' ? 9345 : 6443)}`;
  const [token, dropIn, data] = [`${config}.token`, `${config}.d/zz-rejoin.yaml`, `${root}/server/db/etcd`];
  const paths = { dataDir: data };
  const { data: directory } = toShellPaths(paths);
  const configure = [
    sh`mkdir -p ${config}.d`,
    isNewHost ? sh`chmod 600 ${token}` : sh`cp -p ${root}/server/token ${token}`,
    sh`printf '%s\\n' ${`server: ${url}`} ${`token-file: ${token}`} > ${dropIn}`,
  ];
  const step = createJoinStep(context, {
    paths,
    service: server,
    configure: { commands: configure, file: dropIn },
    move: { commands: [runIfExists(directory, moveAside(directory))], to: 'etcd.old-TIME' },
  });
  const deleteNode = commands.kubectl(sh`delete node ${target.label} --ignore-not-found`).command;
  return [
    isNewHost && onHost(via, deleteNode, 'deletes the old node password'),
    isNewHost &&
      `Install the same ${product} release and configuration on ${target.label} and enable ${server.unit}, but do not start it. Copy ${root}/server/token from ${via.label} to ${token} there`,
    !isNewHost && `If ${target.label} has created a cluster of its own, reinstall it and use --new-host instead`,
    product === 'k3s' && `If its unit has a --server flag, change that to ${url}, because it overrides the config file`,
    step,
    `Once it has joined, set "server:" and the token in its regular configuration, and delete ${dropIn}`,
  ];
}
