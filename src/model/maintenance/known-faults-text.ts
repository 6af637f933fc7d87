import { capitalised } from '../basics/capitalised.ts';
import { plural } from '../basics/format.ts';
import { type Condition, type Conditions, conditionNames, conditionWords, mayHold } from '../checks/conditions.ts';
import { type Fault, releasesWith, toldFault } from '../checks/fault.ts';
import type { Harm } from '../checks/known-faults.ts';
import { knownFaults, oldestSupported } from '../checks/known-faults.ts';
import { compareVersions, minorOf } from '../sample/versions.ts';

/** The known faults of a release that this cluster can have. */
export type Known = {
  /** How bad each is, and how sure. */
  readonly text: string;
  /** How many there are, and what the worst can do. */
  readonly summary: string;
  /** The release that ends them, and whether it is a patch of the same minor release. */
  readonly fixed: string;
  readonly isPatch: boolean;
};

/** Undefined when nothing is known. A condition that nobody can know is said once, before all that needs it. */
export function knownOf(version: string, conditions: Conditions): Known | undefined {
  const harms = knownFaults(version).map(({ faults, ...harm }) => ({
    ...harm,
    faults: faults.filter(({ when }) => mayHold(when, conditions)),
  }));
  const possible = harms.flatMap(({ faults }) => faults);
  if (possible.length === 0) return undefined;
  const unsure = conditionNames.map((condition) => ({
    words: `if ${conditionWords(condition)}`,
    faults: possible.filter((one) => unknownOf(one, conditions) === condition),
  }));
  const sure = harms.map((harm) => ({
    ...harm,
    faults: harm.faults.filter((one) => unknownOf(one, conditions) === undefined),
  }));
  const groups = [
    ...sure.flatMap((harm) => describeHarm(harm, 'it ')),
    ...unsure.flatMap((harm) => describeHarm(harm, '')),
  ];
  const text = groups.map((group) => capitalised(group)).join('. ');
  const amount = new Set(possible.map((one) => one.text)).size;

  const summary = `${version} has ${plural(amount, '# known bug')}`;
  return { text: `${summary}. ${text}`, summary, ...fixOf(version, possible) };
}

/** The first condition of a fault that nobody can know. */
const unknownOf = ({ when = [] }: Fault, conditions: Conditions): Condition | undefined =>
  when.find((one) => conditions[one] === undefined);

/** Lists the bugs of one group after its title. Returns nothing for an empty group. */
function describeHarm({ words, rareWords, faults }: Harm, subject: string): string[] {
  if (faults.length === 0) return [];
  const title = faults.every(({ rare }) => rare) ? (rareWords ?? words) : words;
  const texts = new Set(faults.map((one) => (title === words ? toldFault(one) : one.text)));
  return [`${subject}${title}: ${[...texts].join('; ')}`];
}

/** The patch release that ends what its minor release ends, else the next minor release with support that ends something. */
function fixOf(version: string, faults: readonly Fault[]): Pick<Known, 'fixed' | 'isPatch'> {
  if (compareVersions(version, oldestSupported) < 0) return { fixed: oldestSupported, isPatch: false };
  const ends = faults.flatMap((one) => releasesWith(one, version)?.[1] ?? []).toSorted(compareVersions);
  const patch = ends.findLast((end) => minorOf(end) === minorOf(version));
  if (patch !== undefined) return { fixed: patch, isPatch: true };
  return { fixed: ends.find((end) => minorOf(end) !== minorOf(version)) ?? '', isPatch: false };
}
