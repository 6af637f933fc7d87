import { expect } from 'vitest';
import { type MemberPlan, makeMember, toMemberId } from '../../../../lab/samples/samples.ts';
import type { DatabaseSummary } from '../../../../src/model/stored/database.ts';
import type { WalSummary } from '../../../../src/tools/inspect/model/wal.ts';
import type { DataFile } from '../../../../src/tools/recovery/model/data-file.ts';
import type { QuorumEvidence, RescueEvidence, RescueFiles } from '../../../../src/tools/recovery/model/evidence.ts';
import type { RescueGuide } from '../../../../src/tools/recovery/model/guide.ts';
import { findMemberSubjects, type ReplacementEvidence } from '../../../../src/tools/recovery/model/member-subject.ts';
import { planMemberRescue } from '../../../../src/tools/recovery/model/rescue-member.ts';
import { planQuorumRescue } from '../../../../src/tools/recovery/model/rescue-quorum.ts';
import { type MemberPlans, simulateView } from '../../../model/causes/views.ts';

const clusterId = 'cdf818194e3a8c32';

export const host = { dataDir: '/srv/etcd', name: 'a', peerUrls: ['https://a:2380'], initialMembers: [] };

export const programs = {
  etcdoc: 'etcdoc',
  isRoot: true,
  addresses: ['10.0.0.11'],
  hasEtcdctl: false,
  restoreTools: [{ command: 'etcdutl', version: '3.5.26' }],
  arch: 'amd64',
};

const base: RescueEvidence = { view: undefined, distribution: 'systemd', connection: {}, flags: '', host, programs };

export const makeViewWith = (members: ReturnType<MemberPlans>) => simulateView(10, () => members);

type FileOptions = Partial<Omit<DataFile, 'database' | 'wal'>> & {
  database?: Partial<DatabaseSummary>;
  wal?: Partial<WalSummary>;
  names?: string;
};

/** Builds a snapshot of the members a, b and c. Its revision equals its raft index. */
export const makeSnapshot = (
  index: number,
  { database, wal: _, names = 'abc', ...rest }: FileOptions = {},
): DataFile => ({
  ...{ path: '/backup/etcd.db', databasePath: '/backup/etcd.db', ageSeconds: 600 },
  ...{ isRestorable: true, isDamaged: false, isUnreadable: false, isPacked: false },
  members: [...names].map((name) => {
    const { id, learner, peerUrls, clientUrls } = makeMember(name, {}, 0);
    return { id, name, learner, peerUrls, clientUrls };
  }),
  database: { index, revision: index, alarms: [], checksum: 'right', clusterVersion: '3.5.0', ...database } as never,
  argument: rest.path ?? '/backup/etcd.db',
  ...rest,
});

export function makeDataDir(name: string, index: number, options: FileOptions = {}): DataFile {
  const { path = name === 'a' ? host.dataDir : `/mnt/${name}`, database, wal } = options;
  return {
    ...makeSnapshot(index, {
      ...options,
      path,
      databasePath: `${path}/member/snap/db`,
      database: { checksum: 'none', ...database },
    }),
    wal: { clusterId, memberId: toMemberId(name), committed: index, last: index, elections: [], ...wal } as never,
  };
}

/** A member without a plan is not running. */
export const makeProbes = (plans: Record<string, MemberPlan & { clusterId?: string }> = {}) =>
  [...'abc'].map((name) => ({
    ...makeMember(name, plans[name] ?? { status: false }, 0),
    clusterId: plans[name]?.clusterId,
  }));

/** By default, all members are stopped, and a is local. */
export const planQuorum = (files: Partial<RescueFiles> = {}, changes: Partial<QuorumEvidence> = {}): RescueGuide =>
  planQuorumRescue({
    ...base,
    probed: makeProbes(),
    ...changes,
    files: { local: makeDataDir('a', 100), given: [], ...files },
  });

export function planMember(
  members: ReturnType<MemberPlans>,
  changes: Partial<ReplacementEvidence> = {},
  [name, peerUrl]: readonly [string, string?] = ['c'],
): RescueGuide {
  const defaults = {
    isNewHost: false,
    snapshotPath: '/srv/before.db',
    snapshot: undefined,
    files: { given: [] },
    probed: [],
  };
  const evidence = { ...base, ...defaults, view: makeViewWith(members), ...changes };
  const [subject = expect.fail()] = findMemberSubjects(evidence, name, peerUrl ? [peerUrl] : undefined);
  return planMemberRescue(evidence, subject);
}

export const getNextStage = ({ result, stages }: RescueGuide): string =>
  stages?.find(({ isDone }) => !isDone)?.id ?? result;

export const listPendingCommands = ({ stages = [] }: RescueGuide): string[] =>
  stages
    .flatMap(({ steps, isDone }) => (isDone ? [] : steps))
    .flatMap((step) => (typeof step === 'string' ? [] : step.command));
