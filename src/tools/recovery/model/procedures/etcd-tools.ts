import { isPresent, onHost } from '../../../../model/core/step.ts';
import { findLatestPatch } from '../../../../model/releases/advisories.ts';
import { compareVersions, toMinorVersion } from '../../../../model/sample/versions.ts';
import { getRescuePaths } from '../evidence.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';
import { requireFreeSpace, requireNoPath, requirePath } from '../steps/preconditions.ts';
import { moveAside, moveDataAside, runIfExists, sh, toShellPaths } from '../steps/shell.ts';
import { type GuardedStep, renderStep } from '../steps/step-record.ts';
import {
  createCopyStage,
  createStartStage,
  linkSource,
  listInstallPreconditions,
  requireSameData,
  undoRebuild,
} from './common-steps.ts';
import type { EtcdService, RebuildContext } from './procedure.ts';

/** A restore raises the revision by this much, because clients can have seen revisions that the data lacks. */
export const revisionBump = 1_000_000_000;

export function rebuildWithEtcdutl(context: RebuildContext, service: EtcdService | undefined): Stage<RebuildStageId>[] {
  const { self, host, local } = context;
  const { pid, dataDir } = host;
  const tool = pickRestoreTool(context);
  const isByHand = service === undefined && pid !== undefined;
  const saveFlags = isByHand && onHost(self, `ps -ww -o user,args -p ${pid}`, 'note how it runs');
  // By the time of the paste, another process can have that pid.
  const copy = createCopyStage(
    context,
    isByHand ? { stop: `{ ! grep -sq etcd /proc/${pid}/comm || kill ${pid}; }` } : service,
  );
  return [
    ...(tool.stage ? [tool.stage] : []),
    createStage('copy', copy.title, [saveFlags, ...copy.steps], { isDone: copy.isDone }),
    createStage('restore', 'Restore the data as a new cluster', [createRestoreStep(context, tool)]),
    createStage('install', 'Put the restored data in place', [
      !local && `If etcd does not run as root, first make its user the owner of ${dataDir}`,
      createInstallStep(context),
    ]),
    createStartStage(self, host, service?.start),
  ];
}

function createRestoreStep(context: RebuildContext, tool: { command: string; version: string }): GuardedStep {
  const { self, host, from, hasRestored, restoreBytes } = context;
  const { name, peerUrls } = self.sample;
  const { restored, workDir, data } = toShellPaths(host);
  const database = from ? sh`${from.databasePath}` : `${workDir}/member/snap/db`;
  const isAtLeast = (version: string) => compareVersions(tool.version, version) >= 0;
  const restore = [
    `${sh`${tool.command}`} snapshot restore ${database} --data-dir ${restored}`,
    from?.database?.checksum !== 'right' && '--skip-hash-check',
    sh`--name ${name} --initial-cluster ${peerUrls.map((url) => `${name}=${url}`).join()}`,
    sh`--initial-advertise-peer-urls ${peerUrls.join()}`,
    // Without a new token the restore can compute the old cluster id, and old members that boot would rejoin it.
    '--initial-cluster-token restored-$(date +%s)',
    isAtLeast(isAtLeast('3.5.0') ? '3.5.10' : '3.4.27') && `--bump-revision ${revisionBump} --mark-compacted`,
  ];
  return renderStep({
    host: self,
    paths: host,
    requires: [
      requireSameData(context),
      requirePath(database, from ? 'the snapshot is gone' : 'copy the data first'),
      !hasRestored && requireNoPath(restored, 'it is already restored'),
      requireFreeSpace(context.local ? data : `${workDir}/..`, restoreBytes),
    ],
    commands: [hasRestored && runIfExists(restored, moveAside(restored)), restore.filter(isPresent).join(' ')],
    effect: `This creates ${getRescuePaths(host.dataDir).restored}, which etcd does not use yet.`,
    undo: undoRebuild,
  });
}

function createInstallStep(context: RebuildContext): GuardedStep {
  const { self, host, local, loss } = context;
  const { restored, member, data, separateWal } = toShellPaths(host);
  return renderStep({
    host: self,
    paths: host,
    requires: [
      requirePath(`${restored}/member/wal`, 'there is no restored data'),
      ...listInstallPreconditions(context),
    ],
    commands: [
      linkSource(context),
      `chown -R $(stat -Lc %u:%g ${local ? member : data}) ${restored}`,
      ...moveDataAside(host),
      separateWal && `mv -T ${restored}/member/wal ${separateWal}`,
      `mv -T ${restored}/member ${member}`,
      `rmdir ${restored}`,
    ],
    effect: `This renames the old data to member.old-TIME, and moves the restored data there. ${loss}`,
    undo: undoRebuild,
  });
}

/** Prefers an installed program of the data's minor version. kubeadm's etcd image has no etcdutl. */
function pickRestoreTool({ self, programs, local, from }: RebuildContext) {
  const known = self.sample.status?.version ?? local?.database?.clusterVersion ?? from?.database?.clusterVersion;
  const minor = /^3\.\d+/.exec(known ?? '')?.[0];
  const installed = programs.restoreTools.find(({ version }) => !minor || toMinorVersion(version) === minor);
  if (installed) return { ...installed, stage: undefined };
  // A data directory records only the minor version.
  const version = findLatestPatch(minor ?? '3.5') ?? `${minor}.0`;
  const program = minor === '3.4' ? 'etcdctl' : 'etcdutl';
  const archive = `etcd-v${version}-linux-${programs.arch}`;
  const install = renderStep({
    host: self,
    commands: [
      'cd "$(mktemp -d)"',
      `u=https://github.com/etcd-io/etcd/releases/download/v${version}`,
      `a=${archive}`,
      'curl -fL -O $u/$a.tar.gz -O $u/SHA256SUMS',
      'grep -F $a.tar.gz SHA256SUMS | sha256sum -c',
      `tar -xzof $a.tar.gz --backup=numbered -C /usr/local/bin --strip-components=1 $a/${program}`,
    ],
    remark: 'or copy it there from another host',
    effect: `This verifies the download and installs /usr/local/bin/${program}. An existing file is kept as ${program}.~N~.`,
    undo: 'Delete the new file.',
  });
  const stage = createStage('tool', `Install ${program} ${toMinorVersion(version)}`, [install]);
  return { command: `/usr/local/bin/${program}`, version, stage };
}
