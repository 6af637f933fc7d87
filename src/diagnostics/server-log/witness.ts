import { formatBytes } from '../../model/basics/format.ts';
import { bySignal, endKinds, kindOfCode, type Witness } from './ending.ts';
import type { LogLine } from './line.ts';
import type { LogKind } from './log-pattern.ts';
import { programOf } from './parse/programs.ts';
import { fatal } from './pattern-of.ts';

/** What a line of systemd, its journal or the kernel tells of etcd. */
export type ServiceNews =
  | { readonly is: 'end'; readonly witness: Witness }
  | { readonly is: 'start' }
  | { readonly is: 'restart' | 'dropped'; readonly count: number };

/** A line of another program. */
export type OtherLine = {
  readonly text: string;
  readonly program?: string | undefined;
  readonly at?: number | undefined;
};

/** ★ Units whose main process is etcd or has it inside; not `etcd-backup` or `etcdoc`. */
const etcdUnit =
  /^(?:(?!(?:backup|restore|snapshot|defrag|wait|check|init)[-_])(?:[a-z\d]{1,30}[-_])?etcd(?:[-_](?:member|events|main|server|node|cluster|container))?(?:[-_]?\d+|@.+)?|k3s|k0scontroller|microshift-etcd|snap\.etcd\.etcd|snap\.microk8s\.daemon-etcd)$/;
const unitIn = /(?<![\w@.-])([\w@.-]{1,120})\.(?:service|scope)\b/;

const results: Readonly<Record<string, LogKind>> = {
  'oom-kill': endKinds.outOfMemory,
  timeout: endKinds.timedOut,
  watchdog: endKinds.watchdog,
  'start-limit-hit': endKinds.givenUp,
};

type Sign = readonly [says: RegExp, tells: (found: readonly string[], at: number | undefined) => ServiceNews];

const end = (witness: Omit<Witness, 'by'>): ServiceNews => ({ is: 'end', witness: { ...witness, by: 'systemd' } });
const endBy = (says: RegExp, role: Witness['role'], kind: LogKind): Sign => [
  says,
  ([text = ''], at) => end({ role, kind, at, text }),
];

/** ★ What systemd says of a unit, in the words of its newer and older releases. */
const signs: readonly Sign[] = [
  [
    /main process exited, code=(exited|killed|dumped), status=(\d{1,3})[\w/]{0,20}/i,
    ([text = '', how, status], at) => {
      const exitCode = how === 'exited' ? Number(status) : bySignal(Number(status));
      // These codes are systemd's own, for what it could not set up.
      const kind = how === 'exited' && exitCode >= 200 && exitCode < 246 ? endKinds.notRun : kindOfCode(exitCode);
      return end({ role: 'exit', at, exitCode, kind, text });
    },
  ],
  [
    /Failed with result '([\w-]{1,30})'/,
    ([text = '', result = ''], at) =>
      end({
        role: 'result',
        at,
        text,
        kind: Object.hasOwn(results, result) ? (results[result] as LogKind) : endKinds.failed,
      }),
  ],
  endBy(/Failed at step \w{1,30} spawning .{1,200}/, 'cause', endKinds.notRun),
  endBy(/Failed to load environment files.{0,200}/, 'cause', endKinds.notRun),
  endBy(/(?:start operation|State '[\w-]{1,20}'|stop[\w-]{0,12}) timed out/i, 'cause', endKinds.timedOut),
  endBy(/watchdog timeout(?: \(limit \w{1,20}\))?/i, 'cause', endKinds.watchdog),
  // In the unit of K3s and k0s it may be another process.
  endBy(/(?<=^\S{0,40}etcd\S{0,99} ).{0,60}(?:OOM killer|systemd-oomd killed)/, 'cause', endKinds.outOfMemory),
  endBy(/start request repeated too quickly/i, 'cause', endKinds.givenUp),
  endBy(/Deactivated successfully|(?<=: )Succeeded(?=\.)/, 'result', endKinds.stopped),
  [/restart counter is at (\d{1,9})/, ([, count]) => ({ is: 'restart', count: Number(count) })],
  [/Suppressed (\d{1,12}) messages from/, ([, count]) => ({ is: 'dropped', count: Number(count) })],
  [/^Started /, () => ({ is: 'start' })],
];

const killedByKernel = /\bKilled process (\d{1,9}) \((etcd|k3s-server)\)(?:.{0,99}?anon-rss:(\d{1,15})kB)?/;

/** `units` are those in which etcd is known to run, whatever they are called. */
export function newsIn({ text, program, at }: OtherLine, units: readonly string[] = []): ServiceNews | undefined {
  if ((program ?? 'kernel') === 'kernel' && text.includes('Killed process ')) return killIn(text, at);
  const [exited, code] = (text.startsWith('exited ') && /^exited with code (\d{1,3})/.exec(text)) || [];
  if (exited !== undefined && program !== undefined && programOf(program).kind === 'etcd') {
    const [exitCode, by] = [Number(code), 'the container runtime'] as const;
    return { is: 'end', witness: { by, role: 'exit', at, exitCode, kind: kindOfCode(exitCode), text: exited } };
  }
  // Between its fork and the start of a program systemd calls itself `(etcd)`.
  if (program !== undefined && !/^(?:systemd(?:-journald?)?$|\()/.test(program)) return undefined;
  if (!text.includes('.service') && !text.includes('.scope')) return undefined;
  const short = text.slice(0, 500);
  const [full = '', unit = ''] = unitIn.exec(short) ?? [];
  if (!etcdUnit.test(unit) && !units.includes(unit) && !units.includes(full)) return undefined;
  for (const [says, tells] of signs) {
    const found = says.exec(short);
    if (found !== null) return tells(found, at);
  }
  return undefined;
}

function killIn(line: string, at: number | undefined): ServiceNews | undefined {
  const [, pid, name, kibibytes] = killedByKernel.exec(line) ?? [];
  if (pid === undefined) return undefined;
  const held = kibibytes === undefined ? '' : `, which held ${formatBytes(Number(kibibytes) * 1024)}`;
  const text = `out of memory, killed process ${pid} (${name})${held}`;
  const { outOfMemory: kind } = endKinds;
  return { is: 'end', witness: { by: 'the kernel', role: 'kill', at, exitCode: bySignal(9), kind, text } };
}

const toldToStop = /^received signal; shutting down|^(?:pkg\/)?osutil: received \w+ signal, shutting down/;
/** etcd ends with these, though it calls them warnings. */
const lastWarning = /^(?:failed to verify flags|failed to start etcd|server error$|etcdmain: error verifying flags)/;

/** The end that etcd itself tells of in a line of this kind. */
export function witnessOf(line: LogLine, kind: LogKind | undefined): Witness | undefined {
  const { at, level, message } = line;
  if (toldToStop.test(message))
    return { by: 'etcd', role: 'logged', at, kind: endKinds.stopped, text: 'received a signal to stop' };
  if (level !== 'fatal' && !lastWarning.test(message)) return undefined;
  const role = level !== 'fatal' ? 'warned' : /^(?:panic|fatal error): /.test(message) ? 'printed' : 'logged';
  const told = structuredClone(line);
  return { by: 'etcd', role, at, kind: kind?.severity === 'critical' ? kind : fatal, text: '', line: told };
}
