import type { DistributionId } from '../../../../src/model/commands/distributions.ts';
import type { DataFile } from '../../../../src/tools/recovery/model/data-file.ts';
import type { QuorumEvidence, RescueFiles } from '../../../../src/tools/recovery/model/evidence.ts';
import { planUndo } from '../../../../src/tools/recovery/model/go-back.ts';
import type { RescueGuide } from '../../../../src/tools/recovery/model/guide.ts';
import { type MemberPlans, makeView, simulateSamples } from '../../../model/causes/views.ts';
import { makeDataDir, makeSnapshot, planMember, planQuorum, programs } from './evidence.ts';

const dataDirs: Partial<Record<DistributionId, string>> = {
  rke2: '/var/lib/rancher/rke2/server/db/etcd',
  k3s: '/var/lib/rancher/k3s/server/db/etcd',
  k0s: '/var/lib/k0s/etcd',
};

const identify = (letter: string) => {
  const number = letter.charCodeAt(0) - 96;
  return { name: `cp-${number}-1a2b3c4d`, peerUrls: [`https://192.168.100.10${number}:2380`] };
};

const withAddresses = (file: DataFile): DataFile => ({
  ...file,
  members: file.members.map((member) => ({ ...member, ...identify(member.name) })),
});

const makeViewWithAddresses = (plans: ReturnType<MemberPlans>) =>
  makeView(
    simulateSamples(10, () => plans).map((sample) => ({
      ...sample,
      members: sample.members.map((member) => ({ ...member, ...identify(member.name) })),
    })),
  );

/**
 * Plans the guides of both rescue commands at each stage, for three members whose names and addresses have a realistic
 * length. `root` is a prefix for the paths.
 */
export function planEveryStage(distribution: DistributionId, root = ''): Record<string, RescueGuide> {
  const dataDir = root + (dataDirs[distribution] ?? '/var/lib/etcd');
  const config = `${root}/etc/rancher/${distribution}/config.yaml`;
  const rancher = { config, binDir: '/usr/local/bin/', hasUnitSettings: distribution === 'k3s', isProvisioned: false };
  const host = { ...identify('a'), dataDir, initialMembers: [], rancher };
  const setup = {
    ...{ distribution, host, connection: { dataDir }, flags: '' },
    programs: { ...programs, addresses: ['192.168.100.101'] },
  };
  const revision = 123_456_789;
  const makeData = (path: string, alarms: string[] = []) =>
    withAddresses(makeDataDir('a', revision, { path, database: { alarms, fileBytes: root ? 4096 : 2 ** 31 } }));
  const local = makeData(dataDir);
  const work = { ageSeconds: 60, inode: 12_345_678n };
  const stoppedIds = local.members.map(({ id }) => id);
  const copied = { ...work, copy: makeData(`${dataDir}-rescue`) };
  const saved = withAddresses(makeSnapshot(revision, { ageSeconds: 5 }));
  const backup = dataDir.replace(/etcd$/, 'snapshots/etcd-snapshot-cp-1-1767225600.zip');
  const paths = { k0s: `${root}/root/k0s_backup_1.tar.gz`, openshift: `${root}/backup/snapshot_1.db` };
  const path = paths[distribution as keyof typeof paths] ?? backup;
  const from = withAddresses(
    makeSnapshot(revision - 9, {
      path,
      databasePath: path,
      isPacked: distribution !== 'talos' && !path.endsWith('.db'),
    }),
  );
  const status = { leaderId: undefined, raftIndex: BigInt(revision), revision: BigInt(revision) };
  const view = makeViewWithAddresses({ a: { status }, b: 'down', c: 'down' });
  const probed = local.members.map((member) => ({ ...member, endpoint: '' }));
  const planQuorumStage = (files: Partial<RescueFiles>, changes: Partial<QuorumEvidence> = {}) =>
    planQuorum({ local, ...files }, { ...setup, probed, ...changes });
  const reset = withAddresses(
    makeDataDir('a', revision, { path: dataDir, names: 'a', wal: { clusterId: 'fedcba9876543210' } }),
  );
  const planUndoStage = (files: Partial<RescueFiles>) =>
    planUndo({ ...setup, at: 0, view: undefined, probed, files: { given: [], work: copied, ...files } });
  const subject = [identify('c').name, identify('c').peerUrls[0]] as [string, string];
  const member = (plans: Parameters<typeof planMember>[0], changes: Parameters<typeof planMember>[1] = {}) =>
    planMember({}, { ...setup, view: makeViewWithAddresses(plans), snapshot: saved, ...changes }, subject);
  const removed = { c: 'gone' } as const;
  const regrowing = {
    given: [],
    local: reset,
    work: copied,
  };
  return {
    begin: planQuorumStage({}, { view }),
    snapshot: planQuorumStage({ work }, { view }),
    fence: planQuorumStage({ work: { ...work, snapshot: saved } }, { view }),
    'copy while running': planQuorumStage({ work: { ...work, snapshot: saved, stoppedIds } }, { view }),
    copy: planQuorumStage({ work }),
    'restore a snapshot': planQuorumStage({ work: { ...copied, snapshot: saved } }),
    'restore the data': planQuorumStage({ work: copied }),
    'restore with an alarm': planQuorumStage({ local: makeData(dataDir, ['NOSPACE']), work: copied }),
    'restore a backup': planQuorumStage({ work: copied, from }),
    start: planQuorumStage({ local: reset, work: copied }),
    undo: planUndoStage({ local: reset }),
    'undo without data': planUndoStage({}),
    'save before the removal': member({ c: 'down' }, { snapshot: undefined }),
    remove: member({ c: 'down' }),
    join: member(removed),
    'join after a rebuild': member(removed, { files: regrowing }),
    'join a new host': member(removed, { isNewHost: true }),
  };
}
