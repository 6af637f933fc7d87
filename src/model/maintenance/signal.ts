import { formatDuration, joinLabels } from '../../util/format.ts';
import { capitalize } from '../../util/strings.ts';
import type { Message } from '../core/message.ts';
import { isVoter, listOtherAvailableVoters, listUnqueriedVoters } from '../view/quorum.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import type { DrainAnswer } from './can-drain.ts';
import {
  addUnchecked,
  answerLabels,
  type DrainAssessment,
  describeLeftoverLock,
  getDrain,
  listHeldVoters,
} from './can-drain.ts';
import { describeUnseenLinks } from './peer-links.ts';
import { describeWorstVoter } from './voter-problems.ts';

/** Whether to continue a maintenance. `STOP` needs intervention. */
export type MaintenanceSignal = {
  /** The value in JSON. Text output uses `formatSignal`. */
  readonly word: 'GO' | 'WAIT' | 'STOP' | 'DONE';
  /** The answer to "can I reboot?", if `word` does not imply it. It is `after` if the operator has a step to take. */
  readonly answer?: DrainAnswer | undefined;
  /** The members that the drain gate has approved. Any one of them can go down. */
  readonly approved?: readonly MemberView[] | undefined;
} & Message;

/** Returns the signal in the words of the drain gate. */
export function formatSignal({ word, answer }: MaintenanceSignal): string {
  return word === 'DONE' ? word : answerLabels[answer ?? impliedAnswers[word]];
}

const impliedAnswers = { GO: 'yes', WAIT: 'wait', STOP: 'no' } as const;

const go = (text: string, ...shorter: string[]): MaintenanceSignal => ({ word: 'GO', text, shorter });
const prepare = (text: string, ...shorter: string[]): MaintenanceSignal => ({
  ...go(text, ...shorter),
  answer: 'after',
});
const wait = (text: string, ...shorter: string[]): MaintenanceSignal => ({ word: 'WAIT', text, shorter });
/** Unlike with `prepare`, the gate has not approved any member yet. */
const instruct = (text: string, ...shorter: string[]): MaintenanceSignal => ({
  ...wait(text, ...shorter),
  answer: 'after',
});
const unknown = (text: string, ...shorter: string[]): MaintenanceSignal => ({
  ...wait(text, ...shorter),
  answer: 'unknown',
});
const stop = (text: string): MaintenanceSignal => ({ word: 'STOP', text });

export const signals = { go, prepare, instruct, wait, unknown, stop };

/**
 * "Keep cp-1 and cp-3 up", then shorter forms. A node that is not named reads as free, so no form names only some.
 * Empty if no other voter is up.
 */
export function listKeepOthersForms(view: ClusterView, member: MemberView): readonly string[] {
  const others = listOtherAvailableVoters(view.members, member);
  const general = 'Keep the others up';
  if (listUnqueriedVoters(view).length > 0) return [general];
  if (others.length === 0) return [];
  const named = `Keep ${joinLabels(others)} up`;
  return named.length > general.length ? [named, general] : [named];
}

/** Waits until `member` meets the condition, such as "is back". */
export function keepOthersUntil(view: ClusterView, member: MemberView, condition: string): MaintenanceSignal {
  const forms = listKeepOthersForms(view, member);
  const until = `until ${member.label} ${condition}.`;
  const [text = `Wait ${until}`, ...shorter] = forms.map((form) => `${form} ${until}`);
  return wait(text, ...shorter, ...forms.map((form) => `${form}.`));
}

/** A step for the operator on a node that is up, in one or more forms. The other nodes must stay up meanwhile. */
export function instructOnNode(
  view: ClusterView,
  member: MemberView,
  ...instructions: readonly string[]
): MaintenanceSignal {
  const keep = listKeepOthersForms(view, member);
  const forms = instructions.flatMap((instruction) => keep.map((form) => `${instruction} ${form}.`));
  const [text = '', ...shorter] = [...forms, ...instructions];
  return instruct(text, ...shorter);
}

const keepAll = 'Keep all nodes up.';

export const fixFirst = 'Fix this first.';

/** Applies the conditions that block every GO. */
export function confirmGo(view: ClusterView, signal: MaintenanceSignal): MaintenanceSignal {
  const { quorum, commitsStalledSince } = view;
  if (quorum.healthy < quorum.needed || commitsStalledSince !== undefined) return stop(fixFirst);
  const voters = view.members.filter(isVoter);
  const unseen = voters.find(({ sample }) => sample.nodeProblem !== undefined);
  if (unseen) return stop(`The node of ${unseen.label} is unknown, so a cordon would not be seen.`);
  if (!view.isLeaderWorking) return wait('Keep all nodes up until a write is committed.', keepAll);
  if (signal.approved === undefined) return signal;
  const [approved] = signal.approved;
  const links = approved && describeUnseenLinks(view, approved);
  const drains = signal.approved.map((member) => getDrain(view, member));
  if (!approved || links === undefined) return { ...signal, ...addUnchecked(signal, drains) };
  const move = `Move the leader off ${approved.label}`;
  const text = `${move}, and wait for YES: ${links}.`;
  const shorter = [text, `Move the leader; ${links}.`, `${move}, and wait for YES.`];
  return { ...signal, text: `${text} Run: ${formatMoveLeader(view)}`, shorter };
}

/** Returns undefined if the member is safe to stop. Otherwise it names every voter that the drain gate holds. */
export function toBlockedSignal(view: ClusterView, drain: DrainAssessment): MaintenanceSignal | undefined {
  const { memberId, label, blockers, isTransient, secondsLeft } = drain;
  if (blockers.length === 0) return undefined;
  const ask = `Ask on a node before you reboot ${label}`;
  if (view.kubernetes) return unknown(`${ask}: etcdoc check --can-drain all`, `${ask}.`);
  const lock = describeLeftoverLock(view, drain);
  if (lock) return instruct(lock.text, ...(lock.shorter ?? []));
  // The member's own blockers leave out its own problem, which can be the worst one.
  const lacksVoters = blockers[0]?.excess !== undefined;
  const brief = (lacksVoters && describeWorstVoter(view, view.members.filter(isVoter))) || drain.brief;
  const refused = listHeldVoters(view);
  const labels = view.members.map((member) => member.label);
  const held = view.members.filter((member) => member.id === memberId || refused.includes(member));
  const names = listUnqueriedVoters(view).length > 0 ? 'all nodes' : joinLabels(held);
  const detail = `${secondsLeft === undefined ? '' : ` for ${formatDuration(secondsLeft)}`}: ${brief}`;
  const text = `Keep ${names} up${detail}.`;
  // The reason outlasts the names, because nobody waits without one.
  const shorter = [`Keep all nodes up${detail}.`, `${capitalize(brief, labels)}.`, keepAll];
  // Another run that holds the lock is not a problem, and it finishes by itself.
  const answer = isTransient && blockers[0]?.id === 'lock' ? 'wait' : drain.answer;
  return { word: isTransient || secondsLeft !== undefined ? 'WAIT' : 'STOP', answer, text, shorter };
}

/** Names no successor, because the best candidate changes from sample to sample. */
export const formatMoveLeader = ({ connectionFlags = '' }: ClusterView): string =>
  `etcdoc move-leader ${connectionFlags}`.trimEnd();
