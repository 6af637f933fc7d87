import { namesOf, plural } from '../basics/format.ts';
import type { Facts } from '../view/derive-view.ts';
import { awayVoters } from '../view/quorum.ts';
import { cordonedVoters, stepsOf } from '../view/reboots.ts';
import type { MemberView } from '../view/view.ts';
import type { Check } from './check.ts';
import { ofNodes } from './planned-reboot.ts';

/** The earliest sign of a lost quorum: nothing has to be down yet. */
export const nodesCordonedCheck: Check = {
  id: 'nodes-cordoned',
  title: 'second node cordoned',
  states: ['no-tolerance', 'cordons'],
  reads: 'the nodes of the voters',
  ...ofNodes,
  evaluate: (facts) => {
    const found = secondCordon(facts);
    if (found === undefined) return [];
    return {
      severity: found.stopsWrites ? 'critical' : 'warning',
      text: found.text,
      remedy: found.remedy,
      source: 'etcd fault tolerance: (n-1)/2 failures',
    };
  },
  cleared: () => 'at most one node is cordoned now',
};

type SecondCordon = {
  readonly text: string;
  readonly remedy: string;
  /** Those whose nodes are to be uncordoned. */
  readonly surplus: readonly MemberView[];
  /** Whether quorum is lost when all go down that are cordoned for it. */
  readonly stopsWrites: boolean;
};

/** A voter that is cordoned beside another one, or beside one that is down when the rest cannot do without both. */
export function secondCordon(facts: Facts): SecondCordon | undefined {
  const [cordoned, away] = [cordonedVoters(facts), awayVoters(facts)];
  const up = cordoned.filter((member) => !away.includes(member));
  const due = up.filter((member) => stepsOf(facts, member)?.backAt === undefined);
  const going = due.length + away.length;
  const stopsWrites = due.length > 0 && going > 1 && facts.quorum.voters - going < facts.quorum.needed;
  if (up.length === 0 || (cordoned.length < 2 && !stopsWrites)) return undefined;
  const surplus = away.length > 0 ? up : up.filter((member) => member !== due[0]);
  const why = stopsWrites
    ? `writes stop if ${going === 2 ? 'both' : 'all of them'} go down`
    : 'maintain one node at a time';
  const text = `${namesAre(up)} cordoned ${away.length > 0 ? `while ${namesAre(away)} down` : 'at the same time'}`;
  return { text, remedy: `Uncordon ${namesOf(surplus)}: ${why}.`, surplus, stopsWrites };
}

const namesAre = (members: readonly MemberView[]): string => `${namesOf(members)} ${plural(members, 'is', 'are')}`;
