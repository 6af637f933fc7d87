import type { Part } from '../../lab/contract/parts.ts';

/** A deliberate break of compatibility, from which users gain. */
export type Exception = {
  /** The records that have the old behavior, by folder name. */
  readonly releases: readonly string[];
  readonly part: Part;
  /** Matches the lines that the test reports as removed. */
  readonly removed: RegExp;
  readonly reason: string;
};

const withOwnFiles = ['0.19.0', '0.18.0', '0.17.0', '0.16.0', '0.15.4', '0.8.0'];

/** Each entry breaks something that users rely on, so it needs an upgrade step in the changelog. */
export const exceptions: readonly Exception[] = [
  {
    releases: withOwnFiles,
    part: 'own files',
    removed: /\.formerNameOf\b|\.cause: planned-restart$|\.readings\.(?:\w+\.)?reason\b/,
    reason: 'A restart was reported twice, and `unknown` had another reason than the real one.',
  },
  {
    releases: [...withOwnFiles, '0.1.0+bc3dece'],
    part: 'recordings',
    removed: / cause planned-restart$/,
    reason: 'This was a duplicate of the cause restart.',
  },
  {
    releases: ['0.16.0', '0.15.4', '0.8.0', '0.1.0+0e779bd', '0.1.0+bc3dece'],
    part: 'thresholds',
    removed: /^levels \/ cp-[13] (?:walFsyncP99|backendCommitP99): unknown$/,
    reason: 'check --replay measured only five seconds, so it lacked levels that top had. --window 5 still does that.',
  },
  {
    releases: ['0.1.0+bc3dece'],
    part: 'recordings',
    removed: / cause slow-disk$|^(?:busy|learner-catching-up|rolling-upgrade) \/ verdict degraded$/,
    reason: 'Fewer than five slow writes marked a disk as slow, next to the real cause or on a healthy cluster.',
  },
  {
    releases: ['0.1.0+bc3dece'],
    part: 'recordings',
    removed: /^snapshot-taken \/ verdict degraded$/,
    reason: 'A few slow writes during a routine snapshot marked a healthy cluster as degraded.',
  },
  {
    releases: ['0.1.0+bc3dece'],
    part: 'recordings',
    removed: /^furious-client \/ verdict healthy$/,
    reason: 'The verdict was "healthy" although a runaway writer was reported as a cause.',
  },
  {
    releases: ['0.1.0+bc3dece'],
    part: 'recordings',
    removed: /^large-reads \/ verdict healthy$/,
    reason: 'The verdict was "healthy" although an overload was reported as a cause.',
  },
  {
    releases: ['0.1.0+bc3dece'],
    part: 'recordings',
    removed: /^slow-network \/ /,
    reason: 'One slow response raises the smoothed RTT for minutes, so a finding now needs two measurements.',
  },
  {
    releases: ['0.1.0+bc3dece'],
    part: 'recordings',
    removed: /^flapping-leader \/ verdict degraded$/,
    reason: 'Six calls of move-leader degraded a healthy cluster and closed the drain gate.',
  },
];
