import { firstFew } from '../basics/first-few.ts';
import { plural } from '../basics/format.ts';
import type { CordonedNode } from '../history/cordoned-nodes.ts';
import type { Moment } from '../history/moment.ts';
import type { NodeSteps } from '../history/node-steps.ts';
import { labelAmong } from '../sample/labels.ts';
import type { EventEntry, NodeStep } from '../view/finding.ts';

/** The lines that a moment adds to the event log about nodes of Kubernetes. */
export const nodeEventsOf = (moment: Moment): EventEntry[] => [...cordonsOf(moment), ...stepsOf(moment)];

/** ★ The steps of a maintenance in their order, and their lines behind the name of the member. */
const stepTexts: Readonly<Record<NodeStep, string>> = {
  cordoned: 'cordoned',
  drained: 'drained',
  down: 'went down while cordoned',
  back: 'is back',
  uncordoned: 'uncordoned',
};

function stepsOf(moment: Moment): EventEntry[] {
  const changes = moment.changes('nodeSteps');
  const change = changes.at(-1);
  if (change?.sampleNumber !== moment.sampleNumber) return [];
  return change.value.flatMap((now) => {
    const before = changes.at(-2)?.value.find((one) => one.memberId === now.memberId && one.seenAt === now.seenAt);
    const member = moment.member(now.memberId);
    const about = {
      at: moment.at,
      kind: 'INFO',
      subject: now.memberId,
      subjectName: member && labelAmong(moment.sample.members, member),
    } as const;
    return newSteps(now, before).map((step) => ({ ...about, text: stepTexts[step], step }));
  });
}

/** What was so before the first look is no news. */
const newSteps = (now: NodeSteps, before: NodeSteps | undefined): NodeStep[] =>
  (Object.keys(stepTexts) as NodeStep[]).filter((step) => {
    const at = now[`${step}At`];
    if (at === undefined || at === before?.[`${step}At`]) return false;
    return step === 'down' ? !now.foundDown && !now.unplanned : before !== undefined || at === now.seenAt;
  });

/** Nodes without a member that were cordoned or given back, as the log of etcd says. */
function cordonsOf(moment: Moment): EventEntry[] {
  const changes = moment.changes('cordoned');
  const change = changes.at(-1);
  if (change?.sampleNumber !== moment.sampleNumber) return [];
  const before = changes.at(-2)?.value ?? [];
  const isAmong = (nodes: readonly CordonedNode[], { name }: CordonedNode) => nodes.some((one) => one.name === name);
  const isDeleted = ({ name }: CordonedNode) =>
    moment.sample.writes?.nodes?.findLast((node) => node.name === name)?.state === 'deleted';
  const gone = Map.groupBy(
    before.filter((node) => !isAmong(change.value, node)),
    isDeleted,
  );
  const ofMembers =
    moment
      .changes('nodeSteps')
      .at(-1)
      ?.value.map(({ node }) => node) ?? [];
  const news = {
    // What was cordoned before anything was read of it is no news.
    cordoned: change.value.filter((node) => node.since !== undefined && !isAmong(before, node)),
    uncordoned: gone.get(false) ?? [],
    deleted: gone.get(true) ?? [],
  };
  return Object.entries(news).flatMap(([what, nodes]): EventEntry[] => {
    const names = nodes.map(({ name }) => name).filter((name) => what === 'deleted' || !ofMembers.includes(name));
    const nodeChange = what as keyof typeof news;
    const text = `${plural(names, 'node')} ${firstFew(names, 5)} ${what}`;
    return names.length === 0 ? [] : [{ at: moment.at, kind: 'INFO', text, nodeChange }];
  });
}
