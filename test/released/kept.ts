import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { LabCluster } from '../lab/lab-cluster.ts';
import { releaseCommits } from './commits.ts';
import { exceptions } from './exceptions.ts';
import { type Offered, takenAway } from './offer/offered.ts';
import { type Part, parts, readsFiles, releases } from './offer/parts.ts';

const root = join(import.meta.dirname, '../..');

/** Tests that today's program offers what each release did, but for the exceptions, and that each exception is needed. */
export function testIsKept(part: Part, cluster: () => LabCluster = withoutCluster): void {
  const ask = (release: string) => parts[part]({ root, release, cluster });
  let once: Promise<Offered> | undefined;
  test.each(releaseCommits.filter((release) => part in readOffer(release)))(`${part} of %s`, async (release) => {
    const offer = readOffer(release)[part];
    once ??= readsFiles.includes(part) ? undefined : ask(release);
    const gone = takenAway(offer, await (once ?? ask(release)));
    const allowed = exceptions.filter((one) => one.part === part && one.releases.includes(release));
    const taken = gone.filter((line) => allowed.every(({ what }) => !what.test(line)));
    expect(taken, 'Keep what people have built on. Only what was wrong may go: test/released/exceptions.ts').toEqual(
      [],
    );
    const needless = allowed.filter(({ what }) => !gone.some((line) => what.test(line)));
    expect(needless, 'exceptions for what is not gone').toEqual([]);
  });
}

const readOffer = (release: string) => JSON.parse(readFileSync(join(releases, release, 'offer.json'), 'utf8'));

function withoutCluster(): never {
  throw new Error('this part needs a cluster');
}
