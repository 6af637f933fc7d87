import type { MemberSample } from '../../sample/sample.ts';
import type { SampleTime } from '../store/value-changes.ts';
import { type Episode, isDowntime } from './episodes.ts';
import { getLocalStartTime } from './process-start.ts';

/** The last restart that etcdoc did not watch: before its first sample, or in a gap. Times are wall ms. */
export type UnseenRestart = {
  /** The start of etcd. */
  readonly startedAt?: number | undefined;
  readonly rebootedAt?: number | undefined;
  readonly previousRebootAt?: number | undefined;
  /** etcd restarted in a gap between two samples. */
  readonly wasInGap?: boolean | undefined;
};

type Sighting = { readonly member: MemberSample; readonly episodes: readonly Episode[]; readonly followsGap: boolean };

/** Returns a function that takes one member's samples in order. The result keeps its identity until it changes. */
export function createUnseenRestartTracker(): (time: SampleTime, now: Sighting) => UnseenRestart {
  let unseen: UnseenRestart = {};
  let first: number | undefined;
  /** The first sample after the last gap, and the boot id before it. */
  let gap: { readonly sampleNumber: number; readonly bootId: string | undefined } | undefined;
  let bootId: string | undefined;
  let lastRestart: number | undefined;

  function collect({ metrics, node }: MemberSample, last: Episode | undefined): UnseenRestart {
    const startedAt = getLocalStartTime(metrics);
    // Evidence can arrive late, but it belongs to a watched restart once the member was seen to go down.
    if (last && last.start.sampleNumber !== first && last.start.sampleNumber !== gap?.sampleNumber)
      return { ...unseen, startedAt: unseen.startedAt ?? startedAt };
    const { rebootedAt = unseen.rebootedAt, previousRebootAt = unseen.previousRebootAt } = node ?? {};
    const known = { ...unseen, startedAt: unseen.startedAt ?? startedAt, rebootedAt, previousRebootAt };
    if (last?.outcome !== 'restarted' || last.start.sampleNumber !== gap?.sampleNumber) return known;
    const at = lastRestart === gap.sampleNumber ? unseen.startedAt : (startedAt ?? last.start.at);
    lastRestart = gap.sampleNumber;
    const hasRebooted = gap.bootId !== undefined && bootId !== gap.bootId;
    return { ...known, startedAt: at, wasInGap: true, ...(hasRebooted && { rebootedAt: node?.rebootedAt ?? at }) };
  }

  return ({ sampleNumber }, { member, episodes, followsGap }) => {
    first ??= sampleNumber;
    if (followsGap) gap = { sampleNumber, bootId };
    bootId = member.node?.bootId ?? bootId;
    const next = collect(member, episodes.findLast(isDowntime));
    if (fields.some((field) => next[field] !== unseen[field])) unseen = next;
    return unseen;
  };
}

const fields = ['startedAt', 'rebootedAt', 'previousRebootAt', 'wasInGap'] as const;
