import { capitalised } from '../basics/capitalised.ts';
import { type Condition, type Conditions, conditionNames, conditionWords, mayHold } from '../checks/conditions.ts';
import { type Fault, releasesWith, toldFault } from '../checks/fault.ts';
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
  const harms = knownFaults(version).map(({ words, faults }) => ({
    words,
    faults: faults.filter(({ when }) => mayHold(when, conditions)),
  }));
  const possible = harms.flatMap(({ faults }) => faults);
  if (possible.length === 0) return undefined;
  const unsure = conditionNames.map((condition) =>
    sentence(
      `if ${conditionWords(condition)}`,
      possible.filter((one) => unknownOf(one, conditions) === condition),
    ),
  );
  const sure = harms.map(({ words, faults }) =>
    sentence(
      words,
      faults.filter((one) => unknownOf(one, conditions) === undefined),
    ),
  );
  const [first = '', ...others] = [...sure, ...unsure].filter((one) => one !== '');
  const text = [first, ...others.map((one) => capitalised(one))].join('. ');
  const amount = new Set(possible.map((one) => one.text)).size;
  const worst = first.replace(/^it |:.*/gs, '');
  const summary = amount === 1 ? text : `${amount} faults, the worst ${worst} (etcdoc check -v names each)`;
  return { text, summary, ...fixOf(version, possible) };
}

/** The first condition of a fault that nobody can know. */
const unknownOf = ({ when = [] }: Fault, conditions: Conditions): Condition | undefined =>
  when.find((one) => conditions[one] === undefined);

/** "it can stop a member: a member can fail to start after a power loss (rare); ..."; '' without faults. */
function sentence(words: string, faults: readonly Fault[]): string {
  if (faults.length === 0) return '';
  const rarely = faults.every(({ rare }) => rare) ? words.replace(/^it can /, 'it can rarely ') : words;
  const texts = new Set(faults.map((one) => (rarely === words ? toldFault(one) : one.text)));
  return `${rarely}: ${[...texts].join('; ')}`;
}

/** The patch release that ends what its minor release ends, else the next minor release with support that ends something. */
function fixOf(version: string, faults: readonly Fault[]): Pick<Known, 'fixed' | 'isPatch'> {
  if (compareVersions(version, oldestSupported) < 0) return { fixed: oldestSupported, isPatch: false };
  const ends = faults.flatMap((one) => releasesWith(one, version)?.[1] ?? []).toSorted(compareVersions);
  const patch = ends.findLast((end) => minorOf(end) === minorOf(version));
  if (patch !== undefined) return { fixed: patch, isPatch: true };
  return { fixed: ends.find((end) => minorOf(end) !== minorOf(version)) ?? '', isPatch: false };
}
