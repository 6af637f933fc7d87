import type { CommandTarget } from '../../../../model/commands/endpoint.ts';
import { type CommandStep, isPresent, type Optional, type Step } from '../../../../model/core/step.ts';
import type { MemberSample } from '../../../../model/sample/sample.ts';
import { isIpAddress, parseUrlHost } from '../../../../util/address.ts';
import type { Precondition } from './preconditions.ts';
import { type DataPaths, definePaths, sh } from './shell.ts';

/** A member, labeled with the name of its host. `address` identifies that host if the peer URL does not. */
export type RescueTarget = CommandTarget & { readonly sample: MemberSample; readonly address?: string | undefined };

/** A step that changes something. */
export type StepRecord = {
  /** A member, on whose host alone the step runs, or a place in free text. If omitted, it runs where etcdoc ran. */
  readonly host?: RescueTarget | string | undefined;
  /** A test that recognizes the member's host by its settings instead of its address. */
  readonly hostTest?: string | undefined;
  /** Set if the step uses `toShellPaths`. */
  readonly paths?: DataPaths | undefined;
  /** A path that occurs several times. The block spells it once, in the variable `s`. */
  readonly longPath?: string | undefined;
  readonly requires?: readonly Optional<Precondition>[] | undefined;
  readonly commands: readonly Optional<string>[];
  readonly remark?: string | undefined;
  /** What the step changes, and how to take that back. Both are full sentences. */
  readonly effect: string;
  readonly undo: string;
};

/** `command` consists of the definitions in `setup` and the `statements`. With a setup, it runs in a subshell. */
export type GuardedStep = CommandStep &
  Pick<StepRecord, 'effect' | 'undo'> & { readonly setup: readonly string[]; readonly statements: readonly string[] };

export type RescueStep = Step | GuardedStep;

/**
 * Turns the preconditions into guards, which all run before the first command. The parentheses keep `exit` from closing
 * the operator's shell, and a block that is pasted only in part from running.
 */
export function renderStep(record: StepRecord): GuardedStep {
  const { host, hostTest, paths, longPath, requires = [], remark, effect, undo } = record;
  const isMember = typeof host === 'object';
  const guards = [isMember && requireHost(host, hostTest), ...requires].filter(isPresent);
  const shorten = (text: string) =>
    longPath === undefined ? text : `${text} `.replaceAll(sh` ${longPath} `, () => ' "$s" ').trimEnd();
  const checks = guards.map(({ test, failure }) => shorten(test) + sh` || die ${failure};`);
  const commands = record.commands
    .filter(isPresent)
    .map(shorten)
    .map((command, index, all) => (index < all.length - 1 ? `${command} &&` : command));
  const statements = [...checks, ...commands];
  const variables = paths ? definePaths(paths, statements.join()) : [];
  const setup = [guards.length > 0 && defineDie, ...variables, longPath !== undefined && sh`s=${longPath};`].filter(
    isPresent,
  );
  const script = [...setup, ...statements].join(' ');
  const command = setup.length > 0 ? `(${script})` : script;
  const where = isMember ? `on ${host.label}` : host;
  return { where, needsShell: isMember, command, setup, statements, remark, effect, undo };
}

const defineDie = 'die() { echo "Not run: $1"; exit 1; };';

function requireHost({ label, sample, address }: RescueTarget, test: string | undefined): Precondition {
  const host = address ?? parseUrlHost(sample.peerUrls[0] ?? '') ?? '';
  const resolved = isIpAddress(host) ? sh`${host}` : sh`$(getent ahosts ${host} | sed 's/ .*//;q')`;
  return { test: test ?? `ip -o a show to ${resolved} | grep -q .`, failure: `not the host of ${label}` };
}
