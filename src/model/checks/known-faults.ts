import { affects, type Fault } from './fault.ts';
import { wrongAnswers } from './known-faults/answers.ts';
import { dataFaults } from './known-faults/data.ts';
import { refusals } from './known-faults/refusals.ts';
import { rightsFaults } from './known-faults/rights.ts';
import { stops } from './known-faults/stops.ts';

/** Faults that do the same harm. */
export type Harm = {
  readonly words: string;
  readonly rareWords?: string | undefined;
  readonly faults: readonly Fault[];
};

/** What is older gets no patch releases any more. */
export const oldestSupported = '3.5.0';

const withoutSupport: readonly Fault[] = [
  {
    date: '2026-06-01',
    releases: [['3.4.0', oldestSupported]],
    text: 'bugs found since 2026-06-01 are not fixed',
    source: 'etcd.io/blog/2026/june-patch-release',
  },
  {
    date: '2021-10-15',
    releases: [['3.0.0', '3.4.0']],
    text: 'releases before 3.4 have had no fixes since 2021, and most of their bugs are not listed here',
    source: 'etcd CHANGELOG-3.3 (3.3.27)',
  },
];

/**
 * ★ The known faults by the harm they can do, the worst first. They show only in rare cases, with clients that do what
 * few do, or with users who are not trusted. Distributions ship such releases for years, so they raise no alarm; see
 * `advisories` for those that do. A fault that no release mends is not here, as there is nothing to upgrade to.
 */
export const harms: readonly Harm[] = [
  canCause('corrupt data', dataFaults),
  canCause('stop a member', stops),
  canCause('return wrong results', wrongAnswers),
  canCause('allow unauthorized access', rightsFaults),
  canCause('reject valid requests', refusals),
  { words: 'is unsupported', faults: withoutSupport },
];

/** The known faults of a release, by the harm they can do. */
export const knownFaults = (version: string): readonly Harm[] =>
  harms.flatMap((harm) => {
    const faults = harm.faults.filter((one) => affects(one, version));
    return faults.length === 0 ? [] : [{ ...harm, faults }];
  });

function canCause(harm: string, faults: readonly Fault[]): Harm {
  return { words: `can ${harm}`, rareWords: `can rarely ${harm}`, faults };
}
