import { createHash } from 'node:crypto';
import { type EtcdVersion, filterTestable } from './servers/binaries.ts';

/** Creates a seeded random generator. Streams are independent, so a retry in one does not affect the others. */
export function createSeededRandom(seed: number, stream: string) {
  let count = 0;
  const draw = () => createHash('sha256').update(`${seed}/${stream}/${count++}`).digest().readUInt32BE() / 2 ** 32;
  const between = (min: number, max: number) => min + Math.floor(draw() * (max - min + 1));
  const pick = <T>(choices: readonly T[]) => choices[between(0, choices.length - 1)] as T;
  const shuffle = <T>(items: readonly T[]): T[] => {
    const rest = [...items];
    return items.flatMap(() => rest.splice(between(0, rest.length - 1), 1));
  };
  return { between, pick, shuffle, chance: (probability: number) => draw() < probability };
}

/** A lost host boots after this many actions of the operator, counted from the outage or from the restore. */
type HostReturn = { readonly host: string; readonly since: 'outage' | 'restore'; readonly actions: number };

export type Scenario = {
  readonly seed: number;
  readonly version: EtcdVersion;
  readonly survivor: string;
  readonly isBehind: boolean;
  readonly state: 'running' | 'restarted' | 'stopped' | 'killed';
  /** The lost hosts whose disk is empty. Two of them create a new cluster with the old ID, unless a member objects. */
  readonly wiped: readonly string[];
  /** Whether those hosts stay up, so that their supervisors keep restarting etcd. */
  readonly isLooping: boolean;
  /** An unlisted host stays off until the operator has to run a command on it. */
  readonly returns: readonly HostReturn[];
  readonly tiredTurns: number;
  /**
   * The number of turns before the first mistake. Without them, few mistakes would hit the stages after the restore.
   */
  readonly alertTurns: number;
  /** The operator's choice when a guide offers both the old and the rebuilt cluster. */
  readonly side: 'go back' | 'keep';
};

export function generateScenario(seed: number): Scenario {
  const { between, pick, chance } = createSeededRandom(seed, 'scenario');
  const names = ['m1', 'm2', 'm3'];
  const survivor = pick(names);
  const lost = names.filter((name) => name !== survivor);
  const returning = pick([[], [pick(lost)], lost, lost, lost]);
  // An early return usually ends the outage before the restore, so most are late.
  const drawReturn = (host: string): HostReturn =>
    chance(0.2)
      ? { host, since: 'outage', actions: between(2, 10) }
      : { host, since: 'restore', actions: between(0, 6) };
  const disks = createSeededRandom(seed, 'disks');
  // Alternates in pairs, so that the few seeds in CI cover both kinds of outage.
  const wiped = seed % 4 < 2 ? disks.pick([lost, lost, lost, [disks.pick(lost)]]) : [];
  // The lab's other releases have no etcdutl.
  const versions = filterTestable('3.4', '3.5', '3.6', '3.7');
  return {
    seed,
    // The offset combines each release with both values of `side`.
    version: versions[(seed + Math.floor(seed / 4)) % versions.length] ?? '3.5',
    survivor,
    // The writes that only the lost hosts have would not survive an empty disk, whatever the operator does.
    isBehind: chance(0.5) && wiped.length === 0,
    wiped,
    isLooping: wiped.length > 0 && disks.chance(0.6),
    state: pick(['running', 'running', 'restarted', 'stopped', 'killed'] as const),
    returns: alignReturns(returning.map(drawReturn), createSeededRandom(seed, 'together').chance(0.5)),
    tiredTurns: between(4, 14),
    alertTurns: pick([0, 0, 5, 8]),
    // Alternates, so that the few seeds in CI cover both values.
    side: seed % 2 === 1 ? 'keep' : 'go back',
  };
}

/** Hosts that return together form the old cluster again before a guide can stop the first one. */
const alignReturns = (returns: readonly HostReturn[], isTogether: boolean): readonly HostReturn[] =>
  isTogether ? returns.map((hostReturn) => ({ ...hostReturn, ...returns[0], host: hostReturn.host })) : returns;
