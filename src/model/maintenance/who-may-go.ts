import { formatDuration, namesOf } from '../basics/format.ts';
import { rememberRecent } from '../basics/get-or-create.ts';
import type { Message } from '../basics/message.ts';
import { listForms, withDetails } from '../basics/message.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import type { Drain } from './can-drain.ts';
import { listDrains } from './can-drain.ts';

/** Summarizes `canDrain` of all voters: "Safe to take down: cp-1 or cp-2. For cp-3, move the leader first." */
export const whoMayGo = (view: ClusterView): Message => sentencesOf(view);

/** Each frame asks several times, and every key press makes a frame. */
const sentencesOf = rememberRecent(whoMayGoIn, 1);

function whoMayGoIn(view: ClusterView): Message {
  const up = view.members.filter((member) => isVoter(member) && member.access !== 'down');
  const drains = listDrains(view).filter(({ memberId }) => up.some(({ id }) => id === memberId));
  const names = (some: readonly Drain[]) => (some.length === drains.length ? 'one member' : namesOf(some, 'or'));
  const leads = (some: readonly Drain[]) =>
    some.flatMap(({ leader, label }) => (leader ? ` For ${label}, move the leader first.` : [])).join('');
  // Those that wait come first: the one that may go at once is the one that they wait for, and it is done.
  const waiting = drains.filter(({ secondsLeft }) => secondsLeft !== undefined);
  const [longest] = waiting.toSorted((a, b) => (b.secondsLeft ?? 0) - (a.secondsLeft ?? 0));
  if (longest?.secondsLeft !== undefined) {
    const time = formatDuration(longest.secondsLeft);
    const message = explain(`Safe to take down ${names(waiting)} in ${time}`, longest.brief, leads(waiting));
    return withShortest(message, `Safe to take one down in ${time}.`);
  }
  const may = drains.filter(({ answer }) => answer === 'yes' || answer === 'after');
  const refused = drains.find((drain) => !may.includes(drain));
  if (may.length > 0 && view.members.some(({ sample }) => sample.isNodeEncrypted))
    return explain('Nodes are encrypted in etcd, so cordons are not seen');
  if (refused === undefined) {
    const followers = may.filter(({ leader }) => !leader);
    if (followers.length === 0) return explain('Not verified as safe to take a member down');
    const named = `Safe to take down: ${namesOf(followers, 'or')}.`;
    return { text: named + leads(may), shorter: [named, 'Safe to take down one follower.'] };
  }
  // The first samples cannot have seen a write yet, even on a busy cluster.
  if (may.length === 0 && refused.answer === 'unknown' && view.historySeconds < Math.max(5, view.intervalSeconds))
    return { text: 'Checking which member is safe to take down...', shorter: ['Checking...'] };
  if (may.length > 0) return explain(`Safe to take down only ${names(may)}`, refused.brief, leads(may));
  // The reason is more useful than the long form of the answer.
  if (refused.answer === 'unknown') {
    const { text } = explain('Not verified as safe to take a member down', refused.brief);
    return { text, shorter: [`Do not drain yet: ${refused.brief}.`, 'Not verified as safe to drain.'] };
  }
  const { text } = explain('Not safe to take a member down', refused.brief);
  return { text, shorter: [`Not safe to drain: ${refused.brief}.`, 'Not safe to take a member down.'] };
}

const withShortest = ({ text, shorter = [] }: Message, shortest: string): Message => ({
  text,
  shorter: [...shorter, shortest],
});

function explain(answer: string, reason?: string, advice = ''): Message {
  const forms = listForms(withDetails(answer, [reason])).map((form) => `${form}.`);
  return { text: forms[0] + advice, shorter: forms };
}
