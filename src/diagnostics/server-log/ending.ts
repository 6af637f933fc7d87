import { formatBytes } from '../../model/basics/format.ts';
import { type LogLine, timeOf } from './line.ts';
import type { LogKind } from './log-pattern.ts';
import { outOfMemory, serviceFailed } from './patterns.ts';

/** What somebody who saw it tells of one end of etcd's process. */
export type Witness = {
  readonly by: 'systemd' | 'the container runtime' | 'the kernel';
  /** Wall ms. */
  readonly at: number | undefined;
  /** As a shell has it: 128 and the number of the signal, where one ended it. */
  readonly exitCode?: number | undefined;
  readonly kind: LogKind;
  readonly text: string;
};

/** One end of the process, with all who tell of it. */
export type Ending = Pick<Witness, 'at' | 'exitCode' | 'kind'> & { readonly witnesses: readonly Witness[] };

const killed: LogKind = {
  id: 'killed',
  title: 'killed',
  severity: 'warning',
  means:
    "SIGKILL ended etcd: of the kernel for memory, which only the kernel's log may tell, of kubelet or systemd when a stop took too long, or of a person.",
};

export const stopped: LogKind = {
  id: 'stopped',
  title: 'stopped',
  severity: 'info',
  means:
    'etcd was told to stop, or its host went down. Kubelet stops it when its manifest changes, and when its probe fails.',
};

const bySignal = (signal: number): number => 128 + signal;
const [sigint, sigkill, sigterm] = [bySignal(2), bySignal(9), bySignal(15)];

/** What an exit code alone says. */
export function kindOfCode(exitCode: number): LogKind {
  if (exitCode === sigkill) return killed;
  return [0, sigint, sigterm].includes(exitCode) ? stopped : serviceFailed;
}

/** Units whose main process is etcd or has it inside; not `etcd-backup` or `etcdoc`. */
const mainProcess =
  /\b(?:etcd(?:-member|-events|\d|@[\w.-]{1,99})?|k3s)\.service: [Mm]ain process exited, code=(exited|killed|dumped), status=(\d{1,3})[\w/]{0,20}/;
const killedByKernel = /\bKilled process (\d{1,9}) \((etcd|k3s-server)\)(?:.{0,99}?anon-rss:(\d{1,15})kB)?/;

/** The end that a line of systemd or of the kernel tells of. */
export function witnessIn(text: string): Witness | undefined {
  if (!text.includes(' process ')) return undefined;
  const [said, how, status] = mainProcess.exec(text) ?? [];
  if (said !== undefined) {
    const exitCode = how === 'exited' ? Number(status) : bySignal(Number(status));
    return { by: 'systemd', at: timeOf(text), exitCode, kind: kindOfCode(exitCode), text: said };
  }
  const [, pid, name, kibibytes] = killedByKernel.exec(text) ?? [];
  if (pid === undefined) return undefined;
  const held = kibibytes === undefined ? '' : `, which held ${formatBytes(Number(kibibytes) * 1024)}`;
  const told = `out of memory, killed process ${pid} (${name})${held}`;
  return { by: 'the kernel', at: timeOf(text), exitCode: sigkill, kind: outOfMemory, text: told };
}

/** The same for the result of the service, which stands among the lines of etcd; undefined for all other kinds. */
export const witnessOf = ({ at, message }: LogLine, kind: LogKind): Witness | undefined =>
  kind === outOfMemory || kind === serviceFailed ? { by: 'systemd', at, kind, text: message } : undefined;

/** The one that says most first. */
const kinds: readonly LogKind[] = [outOfMemory, killed, serviceFailed, stopped];
/** Those who tell of one end do so within this time. */
const togetherMs = 5000;

/** Each end once, the oldest first. Nobody says the same thing twice of one end: that is the next one. */
export function endingsOf(witnesses: readonly Witness[]): readonly Ending[] {
  const groups: Witness[][] = [];
  for (const one of witnesses.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0))) {
    const last = groups.at(-1);
    const isSameEnd = (other: Witness) =>
      (one.at ?? 0) - (other.at ?? 0) <= togetherMs &&
      (other.by !== one.by || (other.exitCode === undefined) !== (one.exitCode === undefined));
    if (last?.every(isSameEnd)) last.push(one);
    else groups.push([one]);
  }
  return groups.map((group) => ({
    at: group[0]?.at,
    exitCode: group.find(({ exitCode }) => exitCode !== undefined)?.exitCode,
    kind: kinds.find((kind) => group.some((one) => one.kind === kind)) ?? serviceFailed,
    witnesses: group,
  }));
}

/** Who says what of an end. */
export function endingText({ witnesses }: Ending): string {
  const said = [...Map.groupBy(witnesses, ({ by }) => by)].map(
    ([by, all]) => `${by}: ${all.map(({ text }) => text.replace(/^\S+: |\.$/g, '')).join(', ')}`,
  );
  const isByNameAlone = witnesses.every(({ by }) => by === 'the kernel');
  return said.join('; ') + (isByNameAlone ? '; where a host has several of that name, it may be another one' : '');
}
