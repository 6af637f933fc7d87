import { createHash } from 'node:crypto';
import { type EtcdVersion, filterTestable } from '../../lab/binaries.ts';

/** Each `stream` is independent, so that a retry in one part of a run does not change the choices of another. */
export function createDice(seed: number, stream: string) {
  let count = 0;
  const draw = () => createHash('sha256').update(`${seed}/${stream}/${count++}`).digest().readUInt32BE() / 2 ** 32;
  const between = (min: number, max: number) => min + Math.floor(draw() * (max - min + 1));
  const pick = <T>(choices: readonly T[]) => choices[between(0, choices.length - 1)] as T;
  return { between, pick, chance: (probability: number) => draw() < probability };
}

/** A lost host boots after this many actions of the operator, counted from the outage or from the restore. */
type Return = { readonly host: string; readonly since: 'outage' | 'restore'; readonly actions: number };

export type Scenario = {
  readonly seed: number;
  readonly version: EtcdVersion;
  readonly survivor: string;
  readonly isBehind: boolean;
  readonly state: 'running' | 'restarted' | 'stopped' | 'killed';
  /** A host that is not listed stays off until a block is due on it. */
  readonly returns: readonly Return[];
  readonly tiredTurns: number;
  /** The turns before the first mistake. Without them, few mistakes would hit the stages after the restore. */
  readonly alertTurns: number;
  /** The answer when a guide asks to choose a side. */
  readonly side: 'go back' | 'keep';
};

export function drawScenario(seed: number): Scenario {
  const { between, pick, chance } = createDice(seed, 'scenario');
  const names = ['m1', 'm2', 'm3'];
  const survivor = pick(names);
  const lost = names.filter((name) => name !== survivor);
  const returning = pick([[], [pick(lost)], lost, lost, lost]);
  // An early return usually ends the outage before the restore, so most are late.
  const drawReturn = (host: string): Return =>
    chance(0.2)
      ? { host, since: 'outage', actions: between(2, 10) }
      : { host, since: 'restore', actions: between(0, 6) };
  // The lab's other releases have no etcdutl.
  const versions = filterTestable('3.4', '3.5', '3.6', '3.7');
  return {
    seed,
    // The offset pairs each release with both sides.
    version: versions[(seed + Math.floor(seed / 4)) % versions.length] ?? '3.5',
    survivor,
    isBehind: chance(0.5),
    state: pick(['running', 'running', 'restarted', 'stopped', 'killed'] as const),
    returns: alignReturns(returning.map(drawReturn), createDice(seed, 'together').chance(0.5)),
    tiredTurns: between(4, 14),
    alertTurns: pick([0, 0, 5, 8]),
    // Alternating lets the few seeds of CI cover both.
    side: seed % 2 === 1 ? 'keep' : 'go back',
  };
}

/** Hosts that return together form the old cluster again before a guide can stop the first one. */
const alignReturns = (returns: readonly Return[], isTogether: boolean): readonly Return[] =>
  isTogether ? returns.map((own) => ({ ...own, ...returns[0], host: own.host })) : returns;
