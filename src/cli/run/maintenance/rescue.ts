import { resolve } from 'node:path';
import type { LocalConnection } from '../../../collector/wal/local-connection.ts';
import {
  compareMemberHashes,
  probeMembers,
  probeOccupant,
  searchBackups,
} from '../../../diagnostics/recovery/observe.ts';
import { createDataFileReader, readRescueFiles, readWorkFiles } from '../../../diagnostics/recovery/read-files.ts';
import { type LocalMember, readLocalMember } from '../../../diagnostics/recovery/read-host.ts';
import { readHostPrograms } from '../../../diagnostics/recovery/read-programs.ts';
import { createWindowFeed } from '../../../loop/feed.ts';
import { sampleFeed } from '../../../loop/measure.ts';
import { timings } from '../../../model/core/timings.ts';
import { findOwnRecord, listNamedMembers } from '../../../model/recovery/data-file.ts';
import { isRebuilt, listFormerMembers, type RescueFiles } from '../../../model/recovery/evidence.ts';
import { planUndo } from '../../../model/recovery/go-back.ts';
import type { RescueGuide } from '../../../model/recovery/guide.ts';
import { checkCluster, explainNoMemberList } from '../../../model/recovery/member-safety.ts';
import { findMemberSubjects } from '../../../model/recovery/member-subject.ts';
import { planMemberRescue } from '../../../model/recovery/rescue-member.ts';
import { planQuorumRescue } from '../../../model/recovery/rescue-quorum.ts';
import { sharesPeerUrl } from '../../../model/recovery/shared-steps.ts';
import { sh } from '../../../model/recovery/steps/shell.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { formatGuideJson, formatGuideText, guideExitCodes } from '../../../report/rescue-guide.ts';
import { raceAbort } from '../../../system/deadline.ts';
import { UsageError } from '../../../text/errors.ts';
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
    const [view, probed] = await Promise.all([sampleSettledView(connection), probeMembers(connection, stored)]);
    const evidence = { ...base, view, files, probed, peerUrls: flags.peerUrl, backupDir: backups };
    if (flags.undo) return planUndo(evidence);
    if (view?.quorum.state === 'ok' && view.clusterId !== undefined && isRebuilt(files))
      return planQuorumRescue({ ...evidence, hashes: await compareMemberHashes({ view, connection }, signal) });
    show('verifying backups ...');
    const found = await searchBackups(
      {
        view,
        connection: local ? { ...connection, searchLocal: async () => ({ found: [local] }) } : connection,
        backups,
      },
      signal,
    );
    const backup = found.path === undefined ? undefined : await read(found.path);
    // A host that has lost its data knows its peers only from what it is about to restore. They can still have quorum.
    const isAlone = local !== undefined && new Set(stored.map(({ id }) => id)).size <= 1 && view?.quorum.state !== 'ok';
    const others = isAlone ? [files.from, ...files.given, backup].flatMap(listNamedMembers) : [];
    const all = [...probed, ...(await probeMembers(connection, others))];
    return planQuorumRescue({ ...evidence, probed: all, backup: backup ?? found.summary });
  });
}

/** After a rebuild, the other endpoints can lead to the old cluster, which the poller would prefer for its size. */
function pinLocalCluster(connection: LocalConnection, files: RescueFiles): LocalConnection {
  if (!isRebuilt(files)) return connection;
  const own = [files.local, files.work?.copy].flatMap((file) => findOwnRecord(file)?.clientUrls ?? []).slice(0, 1);
  const isDiscovered = !connection.hasExplicitEndpoints && connection.distribution !== undefined;
  const endpoints = isDiscovered || own.length === 0 ? connection.endpoints : own;
  return { ...connection, peers: undefined, endpoints, trustedEndpoints: [...connection.endpoints, ...endpoints] };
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
    const isServing = subject.listed?.sample.status?.learner === false;
    const hashes = isServing ? await compareMemberHashes({ view, connection }, signal) : undefined;
    const peer = view.members.find(({ sample }) => sample.status !== undefined)?.sample;
    const known = probed.find((member) => sharesPeerUrl(member, subject.sample) && member.endpoint !== '');
    const occupant = isServing ? undefined : (known ?? (await probeOccupant(connection, subject.sample, peer)));
    return planMemberRescue({ ...evidence, hashes, occupant }, subject);
  });

const windowSeconds = 1;

/** Keeps sampling through an election, so that it is not mistaken for an outage. */
function sampleSettledView(connection: LocalConnection): Promise<ClusterView | undefined> {
  const { commandTimeoutMs } = connection;
  const feed = createWindowFeed(async () => connection, windowSeconds, commandTimeoutMs);
  const extension = {
    isNeeded: ({ clusterId, quorum }: ClusterView) => clusterId !== undefined && quorum.state === 'unknown',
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
