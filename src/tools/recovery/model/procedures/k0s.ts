import { type Optional, onHost } from '../../../../model/core/step.ts';
import { parseUrlHost } from '../../../../util/address.ts';
import type { RescueHost } from '../evidence.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';
import { type Precondition, requireNoPath, requirePath, requireStopped } from '../steps/preconditions.ts';
import { chainCommands, runIfExists, sh, startUnit, toShellPaths, waitForExit } from '../steps/shell.ts';
import { type GuardedStep, type RescueStep, renderStep } from '../steps/step-record.ts';
import {
  createCopyStage,
  createRemoveStep,
  createStartStage,
  createWorkDir,
  linkSource,
  listInstallPreconditions,
  requireOldMember,
  requireRestoreSpace,
  undoRebuild,
  warnIfUnguarded,
  warnUntestedWipe,
} from './common-steps.ts';
import { putBackDirectory } from './old-directories.ts';
import type { JoinContext, RebuildContext, RecoveryProcedure } from './procedure.ts';

const unit = 'k0scontroller';
const service = { stop: `systemctl stop ${unit}`, start: startUnit(unit), scope: 'k0s' };
const defaultRoot = '/var/lib/k0s';
const tokenFile = '/root/k0s-token';
/** The first release that adds a controller as a learner. The 1.36 releases start at 1.36.1, and all do so. */
const firstLearnerRelease = 'k0s 1.35.5';

export function createK0sProcedure(host: RescueHost | undefined): RecoveryProcedure {
  const root = host?.dataDir.replace(/\/etcd$/, '') ?? defaultRoot;
  return {
    service,
    addsMember: () => true,
    addsVoterBefore: firstLearnerRelease,
    rebuild: (context) => listRestoreStages(root, context),
    remove: (context) => [createLeaveStep(root, context)],
    join: (context) => listJoinSteps(root, context),
    // `k0s reset` deletes what an earlier restore left next to the data directory.
    putBack: (paths, _, oldIds) =>
      putBackDirectory(paths, [sh`${getResetPrefix(root)}`, `${toShellPaths(paths).data}-old`], oldIds),
  };
}

/** While k0s is stopped, its commands assume the default data directory. */
const buildK0s = (root: string, args: string): string =>
  `k0s ${args}${root === defaultRoot ? '' : sh` --data-dir ${root}`}`;

/** Outside the directory that `k0s reset` deletes. */
const getResetPrefix = (root: string): string => `${root}-etcd-old`;

function listRestoreStages(root: string, context: RebuildContext): Stage<RebuildStageId>[] {
  const { self, host, from } = context;
  const backup = buildK0s(root, `backup --save-path ${toShellPaths(host).workDir}`);
  const isServing = self.sample.status !== undefined && from === undefined;
  const backUpAndStop = { stop: chainCommands(createWorkDir(host), backup, service.stop), scope: 'k0s after a backup' };
  const copy = createCopyStage(context, isServing ? backUpAndStop : service);
  return [
    copy,
    createStage('install', 'Restore the data with k0s', [createRestoreStep(root, context)]),
    createStartStage(self, host, service.start),
  ];
}

function createRestoreStep(root: string, context: RebuildContext): GuardedStep {
  const { self, host, from, loss, hasSnapshot } = context;
  const { data, workDir } = toShellPaths(host);
  const hasArchive = from ? from.isPacked : hasSnapshot;
  const archive = hasArchive ? findArchive(context) : packDatabase(context);
  return renderStep({
    host: self,
    paths: host,
    requires: [
      ...listInstallPreconditions(context),
      ...archive.requires,
      ...requireRestoreSpace(context, { hasExtraCopy: !hasArchive }),
    ],
    commands: [
      ...archive.commands,
      linkSource(context),
      // The restore needs an empty data directory, which can be a mount point.
      `o=${data}-old-$(date +%s)`,
      'mkdir -m 700 "$o"',
      runIfExists(data, `find ${data}/ -mindepth 1 -maxdepth 1 -exec mv -t "$o" {} +`),
      buildK0s(root, `restore "$a" --config-out ${workDir}/k0s.yaml`),
    ],
    effect: `This moves the data to etcd-old-TIME, and ${hasArchive ? 'overwrites' : 'keeps'} the certificates and manifests. ${loss}`,
    undo: undoRebuild,
  });
}

/** Preconditions and commands that leave the path of an archive for `k0s restore` in `a`. */
type Archive = { readonly requires: readonly Optional<Precondition>[]; readonly commands: readonly Optional<string>[] };

function findArchive({ self, host, from }: RebuildContext): Archive {
  const archive = from ? sh`${from.path}` : `$(ls ${toShellPaths(host).workDir}/k0s_backup_*.tar.gz | tail -1)`;
  const address = parseUrlHost(self.sample.peerUrls[0] ?? '') ?? '';
  const requires = [
    { test: `a=${archive}; tar -tzf "$a" > /dev/null`, failure: 'no intact archive' },
    // The restored member gets the peer address of the archive's configuration.
    from && {
      test: sh`! tar -xzOf "$a" k0s.yaml | grep '^ *peerAddress:' | grep -qvwF ${address}`,
      failure: 'the archive is from another controller',
    },
  ];
  return { requires, commands: [] };
}

/** k0s needs only a snapshot and its own configuration in the archive. */
function packDatabase({ host, from }: RebuildContext): Archive {
  const { workDir } = toShellPaths(host);
  const database = from ? sh`${from.databasePath}` : `${workDir}/member/snap/db`;
  const commands = [
    `w=${workDir}`,
    'f="$w"/etcd-snapshot.db a="$w"/restore.tar.gz',
    `cp ${database} "$f"`,
    // k0s verifies the checksum, which the database of a data directory lacks.
    from?.database?.checksum !== 'right' &&
      `env printf "$(sha256sum < "$f" | cut -c1-64 | sed 's/../\\\\x&/g')" >> "$f"`,
    `${host.k0sConfig === undefined ? 'k0s config create' : sh`cat ${host.k0sConfig}`} > "$w"/k0s.yaml`,
    'tar -C "$w" -czf "$a" --remove-files etcd-snapshot.db k0s.yaml',
  ];
  return { requires: [requirePath(database, from ? 'the snapshot is gone' : 'copy the data first')], commands };
}

function createLeaveStep(root: string, context: JoinContext): GuardedStep {
  const { target, via, requireNext } = context;
  // Without an address, the controller would remove itself.
  const address = parseUrlHost(target.sample.peerUrls[0] ?? '');
  if (address === undefined) return createRemoveStep(context);
  const stillPlanned = requireNext('remove');
  return renderStep({
    host: via,
    requires: [stillPlanned],
    commands: [buildK0s(root, sh`etcd leave --peer-address ${address}`)],
    effect: `This removes the member at ${address}, whose data stays on its disk.${warnIfUnguarded(stillPlanned)}`,
    undo: 'There is none, except to add it again without that data.',
  });
}

function listJoinSteps(root: string, context: JoinContext): Optional<RescueStep>[] {
  const { target, via, isNewHost } = context;
  const install = renderStep({
    host: target,
    requires: [
      // Without a token, k0s creates a second cluster.
      { test: `[ -s ${tokenFile} ]`, failure: `copy ${tokenFile} here first` },
      requireNoPath(sh`${root}/pki/ca.key`, 'k0s has run here, and was not reset'),
    ],
    commands: [buildK0s(root, `install controller --token-file ${tokenFile}`), 'k0s start'],
    remark: 'add the original flags',
    effect: `This adds the controller as a learner. Before ${firstLearnerRelease}, it adds a voter, which counts toward quorum at once.`,
    undo: 'Remove it again.',
  });
  const createToken = buildK0s(root, 'token create --role=controller --expiry=1h');
  return [
    !isNewHost && createResetStep(root, context),
    onHost(via, `(umask 077; ${createToken} > ${tokenFile})`, `then copy the file to ${target.label}`),
    install,
  ];
}

function createResetStep(root: string, context: JoinContext): GuardedStep {
  const { target, via, isRegrowing } = context;
  const paths = { dataDir: `${root}/etcd` };
  const { member } = toShellPaths(paths);
  const warning = isRegrowing ? ' That data can hold writes that the restore lacks.' : '';
  return renderStep({
    host: target,
    paths,
    requires: [...requireSameRoot(root), requireOldMember(context, paths), requireStopped(paths)],
    commands: [
      // A start without the data would create a second cluster.
      `systemctl disable --now ${unit}`,
      waitForExit(paths),
      sh`o=${getResetPrefix(root)}-$(date +%s)`,
      'mkdir -m 700 "$o"',
      runIfExists(member, `mv ${member} "$o"`),
      'echo "$u" > "$o"/unit',
      buildK0s(root, 'reset'),
      'reboot',
    ],
    effect: `This moves etcd's data and the unit with its flags to ${getResetPrefix(root)}-TIME, deletes all other k0s data, and reboots.${warning} ${warnUntestedWipe('k0s')}`,
    undo: isRegrowing ? `After the join, run rescue quorum --undo on ${via.label}.` : 'There is none.',
  });
}

/** Otherwise the reset would delete etcd data that was not saved. Sets `u` to the unit. */
function requireSameRoot(root: string): Precondition[] {
  const flag = sh`${`data-dir[= ]${root}\\b`}`;
  const test = root === defaultRoot ? `! echo "$u" | grep data-dir | grep -qv ${flag}` : `echo "$u" | grep -q ${flag}`;
  return [
    { test: `u=$(systemctl cat ${unit})`, failure: 'it was already reset' },
    { test, failure: 'the data is elsewhere' },
  ];
}
