import { type Access, accessOf, answered, tellsNothing, unstarted, votersOf } from '../sample/access.ts';
import { type ReportedLeader, reportedLeader, sameLeader } from '../sample/reported-leader.ts';
import type { ClusterSample, MemberSample } from '../sample/sample.ts';
import { type CordonedNode, createCordonedNodes } from './cordoned-nodes.ts';
import { createResetDetector } from './counter-resets.ts';
import { createDivergenceDetector, type Divergence } from './divergence.ts';
import { createCommitWatch } from './log-progress.ts';
import { createNodeSteps, type NodeSteps } from './node-steps.ts';
import { createRestartDetector } from './restart-detector.ts';
import { createValueChanges, type ValueChanges, type When } from './value-changes.ts';
import { createWentBackWatch, type WentBack } from './went-back.ts';
import { type WritesState, writesStateIn } from './writes-pause.ts';

/** What can only be seen over several samples, and is kept as changes. */
export type ClusterValues = {
  readonly leader: ReportedLeader;
  /** Whether a quorum of the voters sees a leader. */
  readonly quorumSeesLeader: boolean;
  /** Since when (wall ms) the leader has proposals in hand and commits nothing; undefined while it commits. */
  readonly commitsNothing: number | undefined;
  readonly writes: WritesState;
  /** What the cluster has lost lately of what it held. */
  readonly wentBack: WentBack | undefined;
  /** Whether every member that was ever started answered. */
  readonly allAnswered: boolean;
  readonly anyAnswered: boolean;
  /** The nodes of Kubernetes that are known to be cordoned. */
  readonly cordoned: readonly CordonedNode[];
  /** Each maintenance of the node of a member, oldest first. */
  readonly nodeSteps: readonly NodeSteps[];
};

export type MemberValues = {
  readonly access: Access;
  readonly run: ProcessRun;
  /** When the last restart was noticed, in wall ms. Unlike `run`, this includes restarts that are only likely. */
  readonly restartedAt: number | undefined;
  readonly divergence: Divergence | undefined;
  /** Changes with the first metrics page after each restart. The value is the number of the sample with the page before. */
  readonly reset: number;
};

/** One run of a member's process, from its start to its end; `run` counts those that were seen, from 0. */
export type ProcessRun = { readonly run: number; readonly version?: string | undefined };

type ChangesOf<Values> = { readonly [What in keyof Values]: ValueChanges<Values[What]> };

export type ClusterChanges = {
  /** `gapFrom` is the wall ms of the sample before, where samples are missing since. */
  record(when: When, sample: ClusterSample, gapFrom?: number): void;
  readonly cluster: ChangesOf<ClusterValues>;
  member(id: string): ChangesOf<MemberValues> | undefined;
};

export function createClusterChanges(): ClusterChanges {
  const cluster: ChangesOf<ClusterValues> = {
    leader: createValueChanges(sameLeader),
    quorumSeesLeader: createValueChanges(),
    commitsNothing: createValueChanges(),
    writes: createValueChanges(),
    wentBack: createValueChanges(),
    allAnswered: createValueChanges(),
    anyAnswered: createValueChanges(),
    cordoned: createValueChanges(),
    nodeSteps: createValueChanges(),
  };
  const commitsNothingSince = createCommitWatch();
  const wentBackIn = createWentBackWatch();
  const cordonedAfter = createCordonedNodes();
  const detectDivergence = createDivergenceDetector();
  const stepsAfter = createNodeSteps();
  const members = new Map<string, ReturnType<typeof createMemberChanges>>();
  return {
    cluster,
    member: (id) => members.get(id),
    record(when, sample, gapFrom) {
      cluster.leader.record(when, reportedLeader(sample));
      const voters = votersOf(sample);
      cluster.quorumSeesLeader.record(when, voters.healthy >= voters.needed);
      const stuckSince = commitsNothingSince(sample);
      cluster.commitsNothing.record(when, stuckSince);
      if (gapFrom !== undefined)
        cluster.writes.record({ sampleNumber: when.sampleNumber, mono: when.mono, at: gapFrom }, 'unknown');
      cluster.writes.record(when, writesStateIn(sample, stuckSince !== undefined));
      cluster.wentBack.record(when, wentBackIn(sample));
      const started = sample.members.filter((member) => !unstarted(member));
      cluster.allAnswered.record(when, started.length > 0 && !started.some(tellsNothing));
      cluster.anyAnswered.record(when, sample.members.some(answered));
      const cordoned = cordonedAfter(sample);
      cluster.cordoned.record(when, cordoned);
      const restarted = new Set<string>();
      const divergence = detectDivergence(sample);
      for (const member of sample.members) {
        const changes = members.get(member.id) ?? createMemberChanges();
        members.delete(member.id);
        members.set(member.id, changes);
        changes.divergence.record(when, divergence.get(member.id));
        if (changes.record(when, sample, member)) restarted.add(member.id);
      }
      cluster.nodeSteps.record(when, stepsAfter(sample, { cordoned, restarted }));
      for (const id of members.keys()) {
        if (members.size <= Math.max(64, 2 * sample.members.length)) break;
        members.delete(id);
      }
    },
  };
}

function createMemberChanges() {
  const access = createValueChanges<Access>();
  const runs = createValueChanges<ProcessRun>((a, b) => a.run === b.run && a.version === b.version);
  const restartedAt = createValueChanges<number | undefined>();
  const detectRestart = createRestartDetector();
  const reset = createValueChanges<number>();
  const detectReset = createResetDetector();
  let run = 0;
  let version: string | undefined;
  return {
    access,
    run: runs,
    restartedAt,
    reset,
    divergence: createValueChanges<Divergence | undefined>(),
    /** Returns whether the member has provably restarted since its last response. */
    record(when: When, sample: ClusterSample, member: MemberSample): boolean {
      access.record(when, accessOf(member));
      version = member.status?.version ?? version;
      const lastBeforeReset = detectReset(when.sampleNumber, sample, member);
      if (lastBeforeReset !== undefined) reset.record(when, lastBeforeReset);
      const evidence = detectRestart(sample, member);
      if (evidence !== undefined) restartedAt.record(when, when.at);
      if (evidence === 'proven') run += 1;
      if (answered(member)) runs.record(when, { run, version });
      return evidence === 'proven';
    },
  };
}
