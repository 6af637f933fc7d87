import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import type { CauseId } from '../../src/model/view/cause.ts';
import type { LoadOptions } from '../clients/load.ts';
import { startCluster } from '../cluster/cluster.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { pickFollower, waitForLeader } from '../cluster/leadership.ts';
import type { LabMember } from '../cluster/member.ts';
import type { ClusterOptions } from '../cluster/options.ts';

/** A fault on a real cluster, or a routine operation that must not look like one. */
export type Fault = {
  readonly description: string;
  /** Other names that the commands accept. */
  readonly aliases?: readonly string[];
  /** Public bug reports, such as `etcd-io/etcd#2618`. */
  readonly reports?: readonly string[];
  /** Overrides the default: three members of etcd 3.5 without TLS. */
  readonly cluster?: ClusterOptions;
  /** Overrides the runner's background load. */
  readonly load?: Omit<LoadOptions, 'seconds'>;
  /** Seeds the cluster before etcdoc starts. */
  readonly prepare?: (cluster: LabCluster) => Promise<void>;
  /** The fault is injected before etcdoc starts. */
  readonly isPreexisting?: true;
  /** Passes the leader to `inject` instead of a follower. */
  readonly target?: 'leader';
  /** Resolves when the fault is in effect. */
  readonly inject: (cluster: LabCluster, target: LabMember) => Promise<Injection | undefined>;
  /** Line 1 of `etcdoc top`, given the affected members. Adds the fault to `npm run gallery`. */
  readonly headline?: (...affected: LabMember[]) => RegExp;
  /** Adds the fault to `npm run incidents`. The tests then require its recording in test/fixtures/recordings/faults. */
  readonly expected?: Expectation;
  readonly timing?: IncidentTiming;
  /** Adds the fault to `npm run recordings`, which writes test/fixtures/recordings/basics. */
  readonly recording?: RecordingPlan;
  /** Adds the fault to `npm run demo`, whose cluster uses mutual TLS. */
  readonly isInDemo?: true;
};

export type Faults = Readonly<Record<string, Fault>>;

export type Injection = {
  /** Resolves when the fault is over. Omitted if the fault ends by itself. */
  readonly recover?: () => unknown;
  /** Stops any helpers that the fault started. Called after etcdoc has exited. */
  readonly close?: () => unknown;
  /** Defaults to the target. */
  readonly affected?: readonly LabMember[];
  /** Endpoints, metrics URLs and environment to start etcdoc with; for preexisting faults only. */
  readonly endpoints?: readonly string[];
  readonly metricsUrls?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
};

export type Expectation = {
  /** The cause that etcdoc must report first. If omitted, it must report nothing above info. */
  readonly cause?: CauseId;
  /** Causes that are correct until the evidence for that one is complete. */
  readonly precededBy?: readonly CauseId[];
  /** The cause counts even at severity info. */
  readonly allowsInfo?: true;
  /** Replaces default thresholds that would take too long to reach. */
  readonly thresholds?: Thresholds;
  /** How long after recovery etcdoc is still allowed to report it. Default: `defaultSettleSeconds`. */
  readonly settleSeconds?: number;
};

type IncidentTiming = {
  /** Sampling time before the injection. Default: 6, or 0 for a preexisting fault. */
  readonly baselineSeconds?: number;
  /** Maximum sampling time after the injection. Default: 60, or 20 if no cause is expected. */
  readonly watchSeconds?: number;
  /** Recording time between the detection and the recovery. Default: 3. */
  readonly lastingSeconds?: number;
  /** Recording time after recovery. Default: 25 more than the settle time. */
  readonly recoveredSeconds?: number;
  /** Default: 1. */
  readonly intervalSeconds?: number;
};

export type RecordingPlan = {
  /** File name without extension. */
  readonly name: string;
  readonly cluster?: ClusterOptions;
  /** Without `after`, the recording ends while the fault is in effect. */
  readonly seconds: { readonly before: number; readonly during: number; readonly after?: number };
};

export type ActiveFault = Omit<Injection, 'recover' | 'close'> & {
  readonly affected: readonly LabMember[];
  readonly recover: () => Promise<void>;
  readonly close: () => Promise<void>;
};

export const defaultSettleSeconds = 20;
export const healthyHeadline = /^HEALTHY /;
export const noLoad = { putsPerSecond: 0, rangesPerSecond: 0 };

export async function startFaultCluster({ cluster: options, prepare }: Pick<Fault, 'cluster' | 'prepare'>) {
  const names = ['cp-1', 'cp-2', 'cp-3', 'cp-4', 'cp-5'];
  const cluster = await startCluster({ members: 3, version: '3.5', names, ...options });
  try {
    await prepare?.(cluster);
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** Injects a fault into `member`, or into the fault's default target. */
export async function injectFault(fault: Fault, cluster: LabCluster, member?: LabMember): Promise<ActiveFault> {
  const target = member ?? (await (fault.target === 'leader' ? waitForLeader(cluster) : pickFollower(cluster)));
  const injection = await fault.inject(cluster, target);
  return {
    affected: [target],
    ...injection,
    recover: async () => void (await injection?.recover?.()),
    close: async () => void (await injection?.close?.()),
  };
}

export function listOthers({ members }: LabCluster, member: LabMember): LabMember[] {
  return members.filter((other) => other !== member);
}

/** Matches an AT RISK headline that names all of these members. */
export function matchAtRisk(...members: LabMember[]): RegExp {
  return new RegExp(`^AT RISK ${members.map(({ name }) => `(?=.*\\b${name}\\b)`).join('')}`);
}
