import type { Part } from './offer/parts.ts';

/** Something that releases offered and that is so no longer, because it was wrong. */
export type Exception = {
  /** The commits of the releases that had it. */
  readonly releases: readonly string[];
  readonly part: Part;
  /** The lines that the test prints for it. */
  readonly what: RegExp;
  readonly why: string;
};

/** One row for each decision. Who adds one breaks what somebody has built: first look for a way to keep both. */
export const exceptions: readonly Exception[] = [
  {
    releases: ['03346d7', 'aae1fea'],
    part: 'command line',
    what: /^commands \/ entries \/ arguments \/ <path>$/,
    why: 'The argument is now optional, so the help shows [path]. A path works as before.',
  },
  {
    releases: ['0e779bd', 'aae1fea'],
    part: 'command line',
    what: /^commands \/ rescue \/ arguments \/ <from>$/,
    why: 'Only the placeholder in the help changed, to <problem>. The argument is still nospace.',
  },
  {
    releases: ['0e779bd'],
    part: 'printed',
    what: /^top -o csv \/ (?:4[1-9]|5\d) /,
    why: 'A new column stood among the older ones and had moved them. They are where bc3dece had them.',
  },
  {
    releases: ['0e779bd'],
    part: 'printed',
    what: /^top -o line \/ quorum lost \/ /,
    why: 'NO-WRITES came before the member count, which is the second word at all other times. bc3dece had it there, too.',
  },
  {
    releases: ['bc3dece'],
    part: 'keys',
    what: /^panes \/ /,
    why: 'The panes are others since 0e779bd, which gave them digits in the order of the screen. No digit can stand for a pane of both.',
  },
  {
    releases: ['bc3dece'],
    part: 'thresholds',
    what: /^levels \/ cp-\d backendCommitP99: warning$/,
    why: 'Fewer than five slow writes were enough for a warning. The number is still there, without a level.',
  },
  {
    releases: ['bc3dece'],
    part: 'recordings',
    what: / cause slow-disk$|^(?:busy|learner-catching-up|rolling-upgrade) \/ verdict degraded$/,
    why: 'Fewer than five slow writes were enough to call a disk slow, beside the real trouble or where there was none.',
  },
  {
    releases: ['bc3dece'],
    part: 'recordings',
    what: /^furious-client \/ verdict healthy$/,
    why: 'A client that writes the same keys without end was named as a cause, beside the verdict "healthy".',
  },
  {
    releases: ['bc3dece'],
    part: 'recordings',
    what: /^large-reads \/ cause overload$/,
    why: 'The reads had ended three seconds before the end of the recording: what is over is not now.',
  },
  {
    releases: ['bc3dece'],
    part: 'recordings',
    what: /^slow-network \/ /,
    why: 'etcd smooths its round trips, so that one slow answer is seen for minutes: two looks have to agree. `check` says what it has not judged.',
  },
];
