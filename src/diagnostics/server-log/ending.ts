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
    title: 'OOM killed',
    severity: 'critical',
    means:
      'The kernel killed etcd because the host, service or container ran out of memory. Give it more memory, or reduce large requests: etcdoc diagnose clients.',
  },
  notRun: {
    id: 'not-run',
    title: 'failed to start',
    severity: 'critical',
    means:
      'systemd could not run etcd: its executable, user, directory or environment file is missing or not accessible. Check the unit.',
  },
  timedOut: {
    id: 'service-timeout',
    title: 'service timed out',
    severity: 'warning',
    means:
      'systemd killed etcd because starting or stopping took too long. Startup lasts until the member has a leader, so start the other members too.',
  },
  watchdog: {
    id: 'watchdog',
    title: 'killed by the watchdog',
    severity: 'warning',
    means:
      'systemd killed etcd because it sent no watchdog signal. etcd never sends one, so remove WatchdogSec= from its unit.',
  },
  killed: {
    id: 'killed',
    title: 'killed',
    severity: 'warning',
    means:
      'etcd received SIGKILL: from the OOM killer (see the kernel log), from kubelet or systemd after a slow stop, or from a person.',
  },
  givenUp: {
    id: 'start-limit',
    title: 'systemd gave up',
    severity: 'critical',
    means:
      'etcd failed so often that systemd no longer starts it. Fix the cause, run systemctl reset-failed and start the unit.',
  },
  failed: {
    id: 'service-failed',
    title: 'service failed',
    severity: 'warning',
    means: 'The service exited abnormally. See the preceding log lines.',
  },
  stopped: {
    id: 'stopped',
    title: 'stopped',
    severity: 'info',
    means:
      'etcd was asked to stop, or its host shut down. Kubelet stops it when its manifest changes or its probe fails.',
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
  return (
    all.join('; ') +
    (isByNameAlone ? '; if the host runs several processes with that name, it could be another one' : '')
  );
}
