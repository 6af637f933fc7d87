import { getOwn } from '../../../util/json.ts';
import { getStoppedManifest } from '../../commands/distribution-profile.ts';
import { isPresent, type Optional, onHost, type Step } from '../../core/step.ts';
import { compareVersions, toMinorVersion } from '../../sample/versions.ts';
import { getRescuePaths } from '../evidence.ts';
import { createStage, type RebuildStageId, type Stage } from '../guide.ts';
import {
  chainCommands,
  createCopyStage,
  createStartStage,
  getCopiedDatabase,
  type JoinContext,
  moveAside,
  moveDataAside,
  prepareInstall,
  type RebuildContext,
  type RecoveryProcedure,
  requireHost,
  runIfExists,
  sh,
  waitForKubelet,
} from './procedure.ts';

type Service = RecoveryProcedure['service'];

/** Clients can have seen revisions that the restored data lacks. */
export const revisionBump = 1_000_000_000;

/** For an etcd that systemd or the user starts. */
export function createPlainProcedure(unit: string | undefined): RecoveryProcedure {
  // etcd reports readiness only once it has quorum, so a blocking start can hang.
  const service =
    unit === undefined
      ? undefined
      : { stop: sh`systemctl stop ${unit}`, start: sh`systemctl start --no-block ${unit}` };
  return {
    service,
    rebuild: (context) => rebuildWithEtcdutl(context, service),
    join: (context) => listPlainJoinSteps(context, service),
    addsMember: () => false,
  };
}

/** The settings change before the data moves, so that a reboot in between cannot create a new cluster. */
function listPlainJoinSteps(context: JoinContext, service: Service): Optional<Step>[] {
  const { target, host, initialCluster, isNewHost } = context;
  const { name, peerUrls } = target.sample;
  const identity = sh`--name=${name} --initial-advertise-peer-urls=${peerUrls.join()}`;
  const install = isNewHost && `Install the same etcd release on ${target.label} with ${identity}. Do not start it yet`;
  const warning = 'without these settings it can create a second cluster';
  if (service && host?.envFile && !/["$`\\]/.test(initialCluster)) {
    const variable = `ETCD_INITIAL_CLUSTER=${initialCluster.includes(' ') ? `"${initialCluster}"` : initialCluster}`;
    const configure = sh`printf '\\n%s\\n' ${variable} ETCD_INITIAL_CLUSTER_STATE=existing >> ${host.envFile}`;
    const isTarget = sh`grep ^ETCD_INITIAL_ADVERTISE_PEER_URLS= ${host.envFile} | grep -qF ${peerUrls[0] ?? ''}`;
    return [
      install,
      onHost(
        target,
        chainCommands(requireHost(target, isTarget), service.stop, configure, moveDataAside(host), service.start),
      ),
    ];
  }
  const flags = sh`--initial-cluster-state=existing --initial-cluster=${initialCluster}`;
  return [
    install,
    `Configure etcd on ${target.label} with ${flags} (${warning})`,
    service && host
      ? onHost(
          target,
          chainCommands(
            requireHost(target),
            'systemctl daemon-reload',
            service.stop,
            moveDataAside(host),
            service.start,
          ),
        )
      : `Stop etcd on ${target.label}, move its data directory and any separate WAL directory aside, and start it`,
  ];
}

const etcdManifest = '/etc/kubernetes/manifests/etcd.yaml';
/** The API server restarts with its etcd, so that it keeps no cache of the old cluster. */
const manifests = [etcdManifest, '/etc/kubernetes/manifests/kube-apiserver.yaml'];
const moveIfExists = (from: string, to: string) => runIfExists(from, sh`mv ${from} ${to}`);

const staticPods = {
  stop: chainCommands(...manifests.map((path) => moveIfExists(path, getStoppedManifest(path))), waitForKubelet),
  start: chainCommands(...manifests.map((path) => moveIfExists(getStoppedManifest(path), path))),
};

/** An existing host rejoins through its manifest, because some kubeadm releases have no phase that joins only etcd. */
export const kubeadmProcedure: RecoveryProcedure = {
  service: staticPods,
  revive: 'systemctl start kubelet',
  rebuild: (context) => rebuildWithEtcdutl(context, staticPods),
  addsMember: (isNewHost) => isNewHost,
  join: ({ target, via, host = { dataDir: '/var/lib/etcd' }, initialCluster, isNewHost }) => {
    if (isNewHost) {
      const printJoinCommand = chainCommands(
        'key=$(kubeadm certs certificate-key)',
        'kubeadm init phase upload-certs --upload-certs --certificate-key "$key"',
        'kubeadm token create --print-join-command --certificate-key "$key"',
      );
      return [
        onHost(via, sh`kubectl --kubeconfig /etc/kubernetes/admin.conf delete node ${target.label} --ignore-not-found`),
        onHost(via, printJoinCommand),
        `Run the printed kubeadm join command on ${target.label}`,
      ];
    }
    const manifest = getStoppedManifest(etcdManifest);
    const value = initialCluster.replace(/[\\&|]/g, '\\$&');
    const edit = `s|^( *- )--initial-cluster=.*|\\1--initial-cluster=${value}\\n\\1--initial-cluster-state=existing|`;
    const command = chainCommands(
      requireHost(target, sh`grep -sqE -e ${`--name=${target.sample.name}$`} ${etcdManifest} ${manifest}`),
      staticPods.stop,
      sh`sed -i -E -e /--initial-cluster-state=/d -e ${edit} ${manifest}`,
      sh`grep -e --initial-cluster-state=existing ${manifest}`,
      moveDataAside(host),
      staticPods.start,
    );
    return [onHost(target, command, 'edits the manifest, which could otherwise create a second cluster')];
  },
};

function rebuildWithEtcdutl(context: RebuildContext, service: Service): Stage<RebuildStageId>[] {
  const { self, host, local, from, hasRestored } = context;
  const { dataDir, walDir, pid } = host;
  const { restored } = getRescuePaths(dataDir);
  const { name, peerUrls } = self.sample;
  const tool = pickRestoreTool(context);
  const isAtLeast = (version: string) => compareVersions(tool.version, version) >= 0;
  const restore = [
    sh`${tool.command} snapshot restore ${from?.databasePath ?? getCopiedDatabase(host)} --data-dir ${restored}`,
    from?.database?.checksum !== 'right' && '--skip-hash-check',
    sh`--name ${name} --initial-cluster ${peerUrls.map((url) => `${name}=${url}`).join()}`,
    sh`--initial-advertise-peer-urls ${peerUrls.join()}`,
    // Without a new token the restore can compute the old cluster id, and old members that boot would rejoin it.
    '--initial-cluster-token "restored-$(date +%s)"',
    isAtLeast(isAtLeast('3.5.0') ? '3.5.10' : '3.4.27') && `--bump-revision ${revisionBump} --mark-compacted`,
  ];
  const install = chainCommands(
    sh`ls ${restored}/member/wal`,
    prepareInstall(context),
    sh`chown -R "$(stat -Lc %u:%g ${local ? `${dataDir}/member` : dataDir})" ${restored}`,
    moveDataAside(host),
    walDir && sh`mv -T ${restored}/member/wal ${walDir}`,
    sh`mv -T ${restored}/member ${dataDir}/member`,
    sh`rmdir ${restored}`,
  );
  const saveFlags = !service && pid !== undefined && onHost(self, `ps -ww -o user,args -p ${pid}`, 'note how it runs');
  const copy = createCopyStage(context, service?.stop ?? (pid === undefined ? undefined : `kill ${pid}`));
  return [
    ...(tool.stage ? [tool.stage] : []),
    createStage('copy', copy.title, [saveFlags, ...copy.steps], copy.isDone),
    createStage('restore', 'Restore the data as a new cluster', [
      onHost(self, chainCommands(hasRestored && moveAside(restored), restore.filter(isPresent).join(' '))),
    ]),
    createStage('install', 'Put the restored data in place', [
      !local && `If etcd does not run as root, first make its user the owner of ${dataDir}`,
      onHost(self, install),
    ]),
    createStartStage(self, service?.start),
  ];
}

/** A data directory records only the minor version. */
const toolReleases: Readonly<Record<string, string>> = { '3.4': '3.4.37', '3.5': '3.5.26', '3.6': '3.6.11' };

/** Prefers an installed program of the data's minor version. kubeadm's etcd image has no etcdutl. */
function pickRestoreTool({ self, programs, local, from }: RebuildContext) {
  const known = self.sample.status?.version ?? local?.database?.clusterVersion ?? from?.database?.clusterVersion;
  const minor = /^3\.\d+/.exec(known ?? '')?.[0];
  const installed = programs.restoreTools.find(({ version }) => !minor || toMinorVersion(version) === minor);
  if (installed) return { ...installed, stage: undefined };
  const version = getOwn(toolReleases, minor ?? '3.5') ?? `${minor}.0`;
  const program = minor === '3.4' ? 'etcdctl' : 'etcdutl';
  const archive = `etcd-v${version}-linux-${programs.arch}`;
  const url = `https://github.com/etcd-io/etcd/releases/download/v${version}/${archive}.tar.gz`;
  const download = `curl -fL ${url} | tar -xzo -C /usr/local/bin --strip-components=1 ${archive}/${program}`;
  const stage = createStage('tool', `Install ${program} ${toMinorVersion(version)}`, [
    onHost(self, download, 'or copy it there from another host'),
  ]);
  return { command: `/usr/local/bin/${program}`, version, stage };
}
