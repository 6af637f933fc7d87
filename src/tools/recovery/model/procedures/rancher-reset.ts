import { isPresent, type Optional } from '../../../../model/core/step.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';
import type { Precondition } from '../steps/preconditions.ts';
import { sh, toShellPaths } from '../steps/shell.ts';
import { type GuardedStep, renderStep } from '../steps/step-record.ts';
import {
  createCopyStage,
  createStartStage,
  linkSource,
  listInstallPreconditions,
  requireRestoreSpace,
  undoRebuild,
} from './common-steps.ts';
import type { RebuildContext } from './procedure.ts';
import type { RancherServer } from './rancher-server.ts';

/** A reset without a snapshot uses --force-new-cluster, after which members that join can hold different data. */
export function listResetStages(server: RancherServer, context: RebuildContext): Stage<RebuildStageId>[] {
  const { self, host, from, local } = context;
  const isOwnData = from === undefined || from.members.some(({ id }) => id === local?.wal?.memberId);
  return [
    // The token decrypts the certificates in the snapshot.
    createCopyStage(context, server, `cp -p ${server.token} ${toShellPaths(host).workDir}/`),
    createStage('install', 'Reset the cluster to one member', [
      warnAboutAlarms(context),
      !isOwnData && 'If this host was reinstalled, first set "token:" to that of the old cluster',
      createResetStep(server, context),
    ]),
    createStartStage(self, host, server.start),
  ];
}

/** The reset retries a write forever. It clears only the alarms of its own member id, which the restore changes. */
function warnAboutAlarms({ alarms, programs: { etcdoc } }: RebuildContext): Optional<string> {
  const [corrupt, noSpace] = [`"${etcdoc} disarm corrupt"`, `"${etcdoc} disarm"`];
  if (alarms === undefined) return `If an alarm blocks it, run ${noSpace} in a second terminal`;
  const commands = [alarms.includes('CORRUPT') && corrupt, alarms.includes('NOSPACE') && noSpace].filter(isPresent);
  return commands.length > 0 && `An alarm will block it. Then run ${commands.join(' and ')} in a second terminal`;
}

function createResetStep(server: RancherServer, context: RebuildContext): GuardedStep {
  const { self, host, programs, loss } = context;
  const snapshot = prepareSnapshot(context);
  const reset = [
    sh`${server.binDir + server.product} server --cluster-reset --etcd-s3=false`,
    // The reset refuses to run while `server:` is set, and a flag overrides the config file.
    '--server= --cluster-reset-restore-path="$f"',
    server.isMoved && sh`--data-dir=${server.root}`,
  ];
  const canRename: Precondition = {
    test: `! mountpoint -q ${toShellPaths(host).data}`,
    failure: 'unmount the data, also in fstab',
  };
  return renderStep({
    host: self,
    paths: host,
    longPath: context.from?.path,
    requires: [
      ...requireUnchanged(context),
      canRename,
      ...requireRestoreSpace(context, { hasExtraCopy: snapshot.isCopy }),
    ],
    commands: [
      ...snapshot.commands,
      // The reset moves the data away before it validates the snapshot.
      `${programs.etcdoc} inspect "$f"`,
      linkSource(context),
      reset.filter(isPresent).join(' '),
    ],
    remark: host.rancher?.hasUnitSettings ? "add the unit's flags and variables, except --server" : undefined,
    effect: `This renames the data to etcd-old-TIME. ${loss}`,
    undo: undoRebuild,
  });
}

/** The usual preconditions, in fewer rows where the database exists. */
function requireUnchanged(context: RebuildContext): Optional<Precondition>[] {
  if (context.local?.database === undefined) return listInstallPreconditions(context);
  const { database, workDir } = toShellPaths(context.host);
  const test = `cmp -s ${database} ${workDir}/member/snap/db && flock -n ${database} true`;
  return [{ test, failure: 'the data has changed or is in use' }, context.requireNext('install')];
}

/** Sets `f` to a plain snapshot with the SHA-256 trailer, which a database from a data directory lacks. */
function prepareSnapshot({ host, from, hasSnapshot }: RebuildContext) {
  const { workDir, snapshot } = toShellPaths(host);
  const own = hasSnapshot ? snapshot : `${workDir}/member/snap/db`;
  const source = from ? sh`${from.databasePath}` : own;
  const lacksHash = from ? from.database?.checksum === 'none' : !hasSnapshot;
  if (!lacksHash && !from?.isPacked) return { isCopy: false, commands: [`f=${source}`] };
  const commands = [
    `f=${workDir}/restore.db`,
    // Some releases cannot open a .zip by its full path. GNU zcat reads a zip of one file, and unzip is often missing.
    // zcat reports a length error after it has unpacked 4 GiB or more correctly, so the inspection decides instead.
    from?.isPacked ? `{ zcat < ${source} > "$f"; :; }` : `cp ${source} "$f"`,
    lacksHash && 'openssl dgst -sha256 -binary "$f" >> "$f"',
  ];
  return { isCopy: true, commands };
}
