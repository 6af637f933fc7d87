import { resolve } from 'node:path';
import { findEmptyStart } from '../../../collector/background/watch-local-data.ts';
import type { LocalConnection } from '../../../etcd/wal/local-connection.ts';
import { createWindowFeed } from '../../../loop/feed.ts';
import { sampleFeed } from '../../../loop/measure.ts';
import { isPresent } from '../../../model/core/step.ts';
import { timings } from '../../../model/core/timings.ts';
import { seesLeader } from '../../../model/sample/access.ts';
import { awaitsWitness } from '../../../model/view/members/member-state.ts';
import { isVoter } from '../../../model/view/quorum.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { raceAbort } from '../../../system/deadline.ts';
import { UsageError } from '../../../text/errors.ts';
import { type DataFile, findOwnRecord, listNamedMembers } from '../../../tools/recovery/model/data-file.ts';
import {
  isRebuilt,
  listFormerMembers,
  type ProbedMember,
  type RescueFiles,
} from '../../../tools/recovery/model/evidence.ts';
import { planUndo } from '../../../tools/recovery/model/go-back.ts';
import type { RescueGuide } from '../../../tools/recovery/model/guide.ts';
import { checkCluster, explainNoMemberList } from '../../../tools/recovery/model/member-safety.ts';
import { findMemberSubjects, type MemberSubject } from '../../../tools/recovery/model/member-subject.ts';
import { planMemberRescue } from '../../../tools/recovery/model/rescue-member.ts';
import { planQuorumRescue } from '../../../tools/recovery/model/rescue-quorum.ts';
import { isMemberRunning, sharesPeerUrl } from '../../../tools/recovery/model/shared-steps.ts';
import { sh } from '../../../tools/recovery/model/steps/shell.ts';
import {
  compareCopies,
  compareMemberHashes,
  probeMembers,
  probeOccupant,
  searchBackups,
} from '../../../tools/recovery/observe.ts';
import { createDataFileReader, readRescueFiles, readWorkFiles } from '../../../tools/recovery/read-files.ts';
import { type LocalMember, readLocalMember } from '../../../tools/recovery/read-host.ts';
import { readHostPrograms } from '../../../tools/recovery/read-programs.ts';
import { formatGuideJson, formatGuideText, guideExitCodes } from '../../../tools/recovery/report/rescue-guide.ts';
import { joinLabelsWithCommas } from '../../../util/format.ts';
import type { ConnectionPlan } from '../../options/connection-plan.ts';
import { createConnector, readConnection } from '../../options/read-connection.ts';
import { checkBackupsFlag } from '../../options/readable-files.ts';
import type { ActionFlags } from '../../options/shared-flags.ts';
import { runUntilSignal } from '../../process/signals.ts';
import { print } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';

export type GuideFlags = ActionFlags & {
  readonly from?: string | undefined;
  readonly backups?: string | undefined;
  readonly peerUrl?: readonly string[] | undefined;
  readonly newHost?: boolean | undefined;
  readonly all?: boolean | undefined;
  readonly undo?: boolean | undefined;
};

/** `paths` are further data directories or snapshots to compare. */
export async function runRescueQuorum(paths: readonly string[], flags: GuideFlags): Promise<number> {
  const { backups, from } = flags;
  await checkBackupsFlag(backups);
  return printGuide('quorum', flags, async ({ base, local, read, show, ...session }, signal) => {
    const files = await readRescueFiles(read, local, paths, from);
    const connection = pinLocalCluster(session.connection, files);
    show('checking the members ...');
    const stored = [...(files.local?.members ?? []), ...listFormerMembers(files)];
    const [firstView, probed] = await Promise.all([sampleSettledView(connection), probeMembers(connection, stored)]);
    const observe = async (members: readonly ProbedMember[], copies: readonly DataFile[]) => {
      const view = (await sampleThroughPeers(connection, firstView, members, files)) ?? firstView;
      const histories = await compareCopies(connection, local, copies, [...members, ...listViewMembers(view)]);
      // A member that was started during a rebuild can have joined a cluster with a different history.
      const needsHashes = files.work !== undefined && view?.quorum.state === 'ok' && view.clusterId !== undefined;
      const hashes = needsHashes && !flags.undo ? await compareMemberHashes({ view, connection }, signal) : undefined;
      return { ...base, view, files, probed: members, histories, hashes, peerUrls: flags.peerUrl, backupDir: backups };
    };
    if (flags.undo) return planUndo({ ...(await observe(probed, [])), at: Date.now() });
    const hasQuorum = firstView?.quorum.state === 'ok' && firstView.clusterId !== undefined;
    if (hasQuorum && isRebuilt(files)) return planQuorumRescue(await observe(probed, []));
    show('verifying backups ...');
    const found = await searchBackups(
      {
        view: firstView,
        connection: local ? { ...connection, searchLocal: async () => ({ found: [local] }) } : connection,
        backups,
      },
      signal,
    );
    const backup = found.path === undefined ? undefined : await read(found.path);
    const copies = [files.from, ...files.given, backup].filter(isPresent).filter((file) => file !== files.local);
    // A host that has lost its data knows its peers only from what it is about to restore. They can still have quorum.
    const isAlone = local !== undefined && new Set(stored.map(({ id }) => id)).size <= 1 && !hasQuorum;
    const others = await probeMembers(connection, isAlone ? copies.flatMap(listNamedMembers) : []);
    const location = local && { ...local, root: local.hostRoot, clientPorts: [] };
    const emptyStart =
      location && (await findEmptyStart({ location, memberId: undefined }, signal).catch(() => undefined));
    return planQuorumRescue({
      ...(await observe([...probed, ...others], copies)),
      emptyStart,
      backup: backup ?? found.summary,
    });
  });
}

/** Only a view decides on quorum. If the endpoints gave none, a member from the files that reports a leader can. */
async function sampleThroughPeers(
  connection: LocalConnection,
  view: ClusterView | undefined,
  probed: readonly ProbedMember[],
  files: RescueFiles,
): Promise<ClusterView | undefined> {
  if (isRebuilt(files) || (view?.clusterId !== undefined && view.quorum.voters > 0)) return undefined;
  const isOwn = ({ clusterId }: ProbedMember) => clusterId === (files.local?.wal?.clusterId ?? clusterId);
  const endpoints = probed
    .filter((member) => !member.learner && seesLeader(member) && isOwn(member))
    .map(({ endpoint }) => endpoint);
  if (endpoints.length === 0) return undefined;
  return sampleSettledView({ ...connection, endpoints, trustedEndpoints: connection.endpoints });
}

const listViewMembers = (view: ClusterView | undefined): ProbedMember[] =>
  view?.members.map(({ sample }) => ({ ...sample, clusterId: view.clusterId })) ?? [];

/** After a rebuild, the other endpoints can lead to the old cluster, which the poller would prefer for its size. */
function pinLocalCluster(connection: LocalConnection, files: RescueFiles): LocalConnection {
  if (!isRebuilt(files)) return connection;
  const own = [files.local, files.work?.copy].flatMap((file) => findOwnRecord(file)?.clientUrls ?? []).slice(0, 1);
  const isDiscovered = !connection.hasExplicitEndpoints && connection.distribution !== undefined;
  const endpoints = isDiscovered || own.length === 0 ? connection.endpoints : own;
  return { ...connection, peers: undefined, endpoints, trustedEndpoints: connection.endpoints };
}

export const runRescueMember = (name: string, flags: GuideFlags): Promise<number> =>
  printGuide('member', flags, async ({ base, local, read, show, ...session }, signal) => {
    const work = await readWorkFiles(read, local);
    const files = { work, local: work && local && (await read(local.dataDir, local.walDir)), given: [] };
    const connection = pinLocalCluster(session.connection, files);
    show('checking the members ...');
    const former = isRebuilt(files) ? listFormerMembers(files) : [];
    const [view, probed] = await Promise.all([sampleSettledView(connection), probeMembers(connection, former)]);
    if (view?.clusterId === undefined) return explainNoMemberList({ ...base, view }, name);
    const refusal = checkCluster({ ...base, view });
    if (refusal !== undefined) return refusal;

    const snapshotPath = `${(base.programs.isRoot && local?.dataDir) || resolve('etcd')}-before-replacement.db`;
    const evidence = {
      ...base,
      view,
      isNewHost: flags.newHost === true,
      snapshotPath,
      snapshot: await read(snapshotPath),
      files,
      probed,
    };
    const [subject, ...others] = findMemberSubjects(evidence, name, flags.peerUrl);
    if (subject === undefined) {
      const remedy = `use one of ${joinLabelsWithCommas(view.members)}, or pass --peer-url to add it`;
      throw new UsageError(`unknown member ${name}`, remedy);
    }
    if (others.length > 0) throw new UsageError(`${name} matches several members`, 'use the member id');
    const { listed } = subject;
    const isServing = listed?.indirect ? isVoter(listed) : listed?.sample.status?.learner === false;
    const hashes = isServing ? await compareMemberHashes({ view, connection }, signal) : undefined;
    const occupant = isServing ? undefined : await findOccupant(connection, view, subject, probed);
    const histories = await compareCopies(connection, local, [], [...probed, ...listViewMembers(view)]);
    return planMemberRescue({ ...evidence, hashes, occupant, histories }, subject);
  });

async function findOccupant(
  connection: LocalConnection,
  view: ClusterView,
  { sample, listed }: MemberSubject,
  probed: readonly ProbedMember[],
): Promise<ProbedMember | undefined> {
  const peer = view.members.find((member) => member.sample.status !== undefined)?.sample;
  const known = probed.find((member) => sharesPeerUrl(member, sample) && member.endpoint !== '');
  const occupant = known ?? (await probeOccupant(connection, sample, peer));
  // A member that was just started accepts connections for a few seconds before it says who it is.
  const couldBeJoining = listed?.role === 'unstarted' && occupant?.status === undefined;
  return couldBeJoining && occupant && isMemberRunning(occupant) ? probeOccupant(connection, sample, peer) : occupant;
}

const windowSeconds = 1;

/** Keeps sampling through an election, so that it is not mistaken for an outage. */
function sampleSettledView(connection: LocalConnection): Promise<ClusterView | undefined> {
  const { commandTimeoutMs } = connection;
  const feed = createWindowFeed(async () => connection, windowSeconds, commandTimeoutMs);
  const extension = {
    isNeeded: ({ clusterId, quorum, members }: ClusterView) =>
      clusterId !== undefined && (quorum.state === 'unknown' || members.some(awaitsWitness)),
    maxMs: timings.failoverSeconds * 1000,
  };
  return sampleFeed(feed, { windowSeconds, samples: 2, timeoutMs: 2 * commandTimeoutMs, extension });
}

type Session = Awaited<ReturnType<typeof openSession>>;

async function printGuide(
  problem: 'quorum' | 'member',
  flags: GuideFlags,
  makeGuide: (session: Session, signal: AbortSignal) => Promise<RescueGuide>,
): Promise<number> {
  const { plan } = await readConnection(flags, { isMaintenance: true });
  return runUntilSignal(async (signal) => {
    const progress = openProgress();
    const planning = openSession(plan, flags, progress).then((session) => makeGuide(session, signal));
    const guide = await raceAbort(signal, planning).finally(progress.clear);
    await print(
      flags.output === 'json'
        ? formatGuideJson(problem, guide, Date.now())
        : formatGuideText(guide, flags.all === true),
    );
    return guideExitCodes[guide.result];
  });
}

async function openSession(plan: ConnectionPlan, flags: GuideFlags, progress: ReturnType<typeof openProgress>) {
  const connection = await createConnector(plan)();
  const [local, programs] = await Promise.all([readLocalMember(connection), readHostPrograms(connection.hostRoot)]);
  const base = {
    distribution: local ? local.distribution : plan.distribution,
    connection: { ...plan.connection, dataDir: local?.host.dataDir },
    flags: formatRerunFlags(plan, flags, local),
    host: local?.host,
    programs,
  };
  return {
    base,
    connection,
    local,
    read: createDataFileReader(plan.hostRoot, progress.trackRead),
    show: progress.show,
  };
}

/** What discovery learned from a process is gone once that process stops, so it is spelled out. */
function formatRerunFlags(plan: ConnectionPlan, flags: GuideFlags, local: LocalMember | undefined): string {
  const isProcess = local?.distribution === 'process';
  const { ca, cert, key } = plan.tls;
  // A variable could have been set for this one command.
  const isFromVariable =
    flags.endpoints === undefined && Boolean(process.env.ETCDCTL_ENDPOINTS) && plan.hasExplicitEndpoints;
  const values = {
    ...((isFromVariable || (isProcess && !plan.hasExplicitEndpoints)) && {
      endpoints: plan.endpoints.join(),
      cacert: ca,
      cert,
      key,
    }),
    ...((isProcess || flags.dataDir !== undefined) && { 'data-dir': local?.dataDir, 'wal-dir': local?.walDir }),
  };
  const args = Object.entries(values).flatMap(([name, value]) => (value ? sh`--${name} ${value}` : []));
  return [plan.connection.envFlags, ...args].filter(Boolean).join(' ');
}
