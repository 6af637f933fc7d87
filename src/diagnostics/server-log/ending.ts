import { exampleText } from './counted.ts';
import type { LogLine } from './line.ts';
import type { LogKind } from './log-pattern.ts';
import { fatal } from './pattern-of.ts';

/** What somebody who saw it tells of one end of etcd's process. */
export type Witness = {
  readonly by: 'etcd' | 'systemd' | 'the container runtime' | 'the kernel';
  /** Which of the things that are said of an end it is. None is said twice of one end: that is the next one. */
  readonly role: 'warned' | 'logged' | 'printed' | 'cause' | 'exit' | 'result' | 'status' | 'kill';
  /** Wall ms. */
  readonly at: number | undefined;
  /** As a shell has it: 128 and the number of the signal, where one ended it. */
  readonly exitCode?: number | undefined;
  readonly kind: LogKind;
  readonly text: string;
  /** The last words of etcd. */
  readonly line?: LogLine | undefined;
  /** The log in which it stands, and its place among all that was read. */
  readonly log?: string | undefined;
  readonly order?: number | undefined;
};

/** One end of the process, with all who tell of it. */
export type Ending = Pick<Witness, 'at' | 'exitCode' | 'kind' | 'line'> & { readonly witnesses: readonly Witness[] };

/** ★ How a process ends, where it is not etcd that says why. The one that says most stands first. */
export const endKinds = {
  outOfMemory: {
    id: 'out-of-memory',
    title: 'killed for memory',
    severity: 'critical',
    means:
      'The kernel ended etcd as memory ran out: on the host, or up to the limit of its service or container. Give it more, or ask it for less at once: etcdoc diagnose clients.',
  },
  notRun: {
    id: 'not-run',
    title: 'could not be started',
    severity: 'critical',
    means:
      'systemd did not get as far as running etcd: its program, user, directory or file of variables is missing or may not be used. Look at the unit.',
  },
  timedOut: {
    id: 'service-timeout',
    title: 'service timed out',
    severity: 'warning',
    means:
      'systemd ended etcd as its start or its stop took too long. A start lasts until the member has a leader: start the other members too.',
  },
  watchdog: {
    id: 'watchdog',
    title: 'ended by the watchdog',
    severity: 'warning',
    means: 'systemd ended etcd for want of a sign of life. etcd sends none: take WatchdogSec= out of its unit.',
  },
  killed: {
    id: 'killed',
    title: 'killed',
    severity: 'warning',
    means:
      "SIGKILL ended etcd: of the kernel for memory, which only the kernel's log may tell, of kubelet or systemd when a stop took too long, or of a person.",
  },
  givenUp: {
    id: 'start-limit',
    title: 'systemd gave up',
    severity: 'critical',
    means:
      'It failed so often that systemd does not start it any more. Mend what ends it; then systemctl reset-failed, and start the unit.',
  },
  failed: {
    id: 'service-failed',
    title: 'service failed',
    severity: 'warning',
    means: 'The service ended otherwise than by a stop in order. Why, its last lines before say.',
  },
  stopped: {
    id: 'stopped',
    title: 'stopped',
    severity: 'info',
    means:
      'etcd was told to stop, or its host went down. Kubelet stops it when its manifest changes, and when its probe fails.',
  },
} as const satisfies Readonly<Record<string, LogKind>>;

const { stopped, timedOut, givenUp, failed } = endKinds;

export const bySignal = (signal: number): number => 128 + signal;
const [sigint, sigkill, sigterm] = [bySignal(2), bySignal(9), bySignal(15)];

/** What an exit code alone says. */
export function kindOfCode(exitCode: number): LogKind {
  if (exitCode === sigkill) return endKinds.killed;
  return [0, sigint, sigterm].includes(exitCode) ? stopped : failed;
}

/** Those who tell of one end do so within this time. */
const togetherMs = 5000;
/** etcd goes on for a while when it is told to stop. */
export const stoppingMs = 30_000;
/** More ends than these do not fit into that time. */
const mostOpen = 50;

function isSameEnd(one: Witness, other: Witness): boolean {
  const apart = Math.abs((one.at ?? 0) - (other.at ?? 0));
  if (apart > (one.kind === stopped && other.kind === stopped ? stoppingMs : togetherMs)) return false;
  // A bundle has the same lines in the journal and in the system log.
  if (one.role === other.role) return one.log !== other.log && one.kind === other.kind && apart < 1000;
  const isWith = (kind: LogKind, fits: (witness: Witness) => boolean) =>
    (one.kind !== kind || fits(other)) && (other.kind !== kind || fits(one));
  return (
    isWith(stopped, ({ kind }) => kind === stopped || kind === timedOut) &&
    // A start that is refused has a result too, and no process.
    isWith(givenUp, ({ kind, role }) => kind === givenUp || role === 'result')
  );
}

/** Each end once, the oldest first. */
export function endingsOf(witnesses: readonly Witness[]): readonly Ending[] {
  const groups: Witness[][] = [];
  for (const one of witnesses.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0))) {
    const open = groups.slice(-mostOpen).filter((group) => group.every((other) => isSameEnd(one, other)));
    // Where times are whole seconds, one may tell of several ends before the other tells of the first.
    const lastAt = open.at(-1)?.[0]?.at ?? 0;
    const group = open.find(([first]) => lastAt - (first?.at ?? 0) < 1000);
    if (group === undefined) groups.push([one]);
    else group.push(one);
  }
  return groups.map((group) => {
    const words = group.filter(({ line }) => line !== undefined);
    const said = words.find(({ kind }) => kind !== fatal) ?? words.find(({ role }) => role === 'logged') ?? words[0];
    return {
      at: said?.at ?? group[0]?.at,
      exitCode: group.find(({ exitCode }) => exitCode !== undefined)?.exitCode,
      kind: said?.kind ?? Object.values(endKinds).find((kind) => group.some((one) => one.kind === kind)) ?? failed,
      line: said?.line,
      witnesses: group,
    };
  });
}

/** Who says what of an end. */
export function endingText({ witnesses, line }: Ending): string {
  const others = witnesses.filter((one) => one.line === undefined);
  const said = [...Map.groupBy(others, ({ by }) => by)].map(
    ([by, all]) => `${by}: ${[...new Set(all.map(({ text }) => text))].join(', ')}`,
  );
  const isByNameAlone = witnesses.every(({ by }) => by === 'the kernel');
  const all = line === undefined ? said : [`etcd: ${exampleText(line, undefined)}`, ...said];
  return all.join('; ') + (isByNameAlone ? '; where a host has several of that name, it may be another one' : '');
}
