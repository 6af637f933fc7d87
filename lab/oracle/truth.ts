import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { FieldDisk } from '../inject/field-disks.ts';

export type FaultKind =
  | ('planned-reboot' | 'restart' | 'move-leader' | 'cordon' | 'boots-without-etcd' | 'boots-firewalled')
  | ('kill' | 'crash' | 'power-cut' | 'freeze' | 'slow-disk' | 'hung-disk' | 'peer-firewall' | 'quorum-lost')
  | ('no-inbound' | 'no-outbound' | 'partial' | 'packet-loss' | 'client-port' | 'replace')
  | ('cpu-quota' | 'fsync-stalls' | 'disk-40ms' | 'nospace' | 'disk-full' | 'crash-loop' | 'defrag')
  | ('slow-wal-write' | 'hung-backend' | 'failpoint' | 'growth');

/** A fault that was really applied. Times are epoch ms. */
export type AppliedFault = {
  readonly kind: FaultKind;
  /** The name and term of a failpoint. */
  readonly detail?: string | undefined;
  readonly members: readonly string[];
  /** The leader when the fault began. */
  readonly leader: string;
  /** The leader after the recovery. Older runs lack it. */
  readonly nextLeader?: string | undefined;
  /** A host whose clock is ahead renewed a lease shortly before. */
  readonly hadSkew?: boolean | undefined;
  /** Whether the term changed. Older runs lack it. */
  readonly hadElection?: boolean | undefined;
  readonly startedAt: number;
  /** A member that is asked to stop goes on for up to 15 s. Older runs lack this time. */
  readonly appliedAt?: number | undefined;
  readonly removedAt: number;
  /** When every member accepted a write again. */
  readonly recoveredAt: number;
  readonly cordonedAt?: number | undefined;
  readonly uncordonedAt?: number | undefined;
};

/** What happened during a recording, independently of etcdoc. */
export type Truth = {
  /** The proxies that cut the links between peers really delay etcd's RTT probes, so RTTs are not checked. */
  readonly hasPeerProxies?: boolean;
  /** The run has mild faults, or two at once. Some of its samples can be wrong, but none in a harmful way. */
  readonly isWide?: boolean;
  /** Instead of one recording, the run has one for each fault and each of these members. */
  readonly openedOn?: readonly string[] | undefined;
  /** The member that logs only warnings. */
  readonly quietMember?: string | undefined;
  /** Undefined if the members had only memory. */
  readonly disk?: FieldDisk | undefined;
  /** In the order of their start. A fault can begin during another. */
  readonly faults: readonly AppliedFault[];
  /** When each write of the test's own client was acknowledged. It writes through every member once per second. */
  readonly acknowledgedAt: readonly number[];
  /** What that client saw through each member, by name. Older runs lack it. */
  readonly clients?: Readonly<Record<string, ClientLog>> | undefined;
};

export type ClientLog = {
  /** When each linearizable read began, and its duration in ms, or null if it failed. */
  readonly reads: readonly (readonly [at: number, ms: number | null])[];
  /** When its watch got a response. */
  readonly eventsAt: readonly number[];
};

export const runFiles = { truth: 'truth.json.gz', recording: 'recording.ndjson.gz' } as const;

export const readTruth = (directory: string): Truth =>
  JSON.parse(gunzipSync(readFileSync(join(directory, runFiles.truth))).toString());

/** The recording of an etcdoc that was opened beside a member after this fault. */
export const toOpeningFile = ({ startedAt }: AppliedFault, member: string): string =>
  `${startedAt}-${member}.ndjson.gz`;
