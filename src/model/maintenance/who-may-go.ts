import { formatDuration, namesOf } from '../basics/format.ts';
import { rememberRecent } from '../basics/get-or-create.ts';
import type { Message } from '../basics/message.ts';
import { listForms, withDetails } from '../basics/message.ts';
import { isVoter } from '../view/quorum.ts';
import type { ClusterView } from '../view/view.ts';
import type { Drain } from './can-drain.ts';
import { canDrain } from './can-drain.ts';

/** `canDrain` of all voters in two sentences: "cp-1 or cp-3 may go down in 13s: cp-2 is only just back. cp-1 leads: move that." */
export const whoMayGo = (view: ClusterView): Message => sentencesOf(view);

/** Each frame asks several times, and every key press makes a frame. */
const sentencesOf = rememberRecent(whoMayGoIn, 1);

function whoMayGoIn(view: ClusterView): Message {
  const up = view.members.filter((member) => isVoter(member) && member.access !== 'down');
  const drains = canDrain(view).filter(({ memberId }) => up.some(({ id }) => id === memberId));
  const names = (some: readonly Drain[]) => (some.length === drains.length ? 'one member' : namesOf(some, 'or'));
  const leads = (some: readonly Drain[]) =>
    some.flatMap(({ leader, label }) => (leader ? ` Move the leader off ${label} first.` : [])).join('');
  // Those that wait come first: the one that may go at once is the one that they wait for, and it is done.
  const waiting = drains.filter(({ secondsLeft }) => secondsLeft !== undefined);
  const [longest] = waiting.toSorted((a, b) => (b.secondsLeft ?? 0) - (a.secondsLeft ?? 0));
  if (longest?.secondsLeft !== undefined)
    return explain(
      `Safe to take down ${names(waiting)} in ${formatDuration(longest.secondsLeft)}`,
      longest.brief,
      leads(waiting),
    );
  const may = drains.filter(({ answer }) => answer === 'yes' || answer === 'after');
  const refused = drains.find((drain) => !may.includes(drain));
  if (may.length > 0 && view.members.some(({ sample }) => sample.isNodeEncrypted))
    return explain('Nodes are encrypted in etcd, so cordons are not seen');
  if (refused === undefined)
    return may.length === 0
      ? explain('Not verified as safe to take a member down')
      : explain('Safe to take down one member', undefined, leads(may));
  if (may.length > 0) return explain(`Safe to take down only ${names(may)}`, refused.brief, leads(may));
  return explain(
    refused.answer === 'unknown' ? 'Not verified as safe to take a member down' : 'Not safe to take a member down',
    refused.brief,
  );
}

function explain(answer: string, reason?: string, advice = ''): Message {
  const forms = listForms(withDetails(answer, [reason])).map((form) => `${form}.`);
  return { text: forms[0] + advice, shorter: forms };
}
