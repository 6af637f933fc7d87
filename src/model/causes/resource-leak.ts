import { namesOf } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { findLeaks } from '../checks/steady-growth.ts';
import { registry } from '../metrics/registry.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf, onlyOne } from './evidence.ts';
export const resourceLeak: CauseRow = {
  id: 'resource-leak',
  title: 'possible leak',
  diagnostic: 'clients',
  states: ['notice'],
  isTitleRedundant: true,
  reads: 'the steady-growth finding',
  namedBy: ['steady-growth'],
  find: (context) => {
    const support = findingsOf(context, ['steady-growth']);
    const leaks = context.view.members
      .filter(({ id }) => support.some(({ subject }) => subject === id))
      .flatMap((member) =>
        findLeaks(context.moment, member, context.view.members).map((leak) => ({ ...leak, member })),
      );
    const [first] = leaks;
    if (first === undefined) return [];
    const members = leaks.filter(({ metric }) => metric === first.metric).map(({ member }) => member);
    const brief = `Steady growth of ${registry[first.metric].title} on ${namesOf(members)}`;
    return {
      about: onlyOne(members),
      confidence: 'medium',
      headline: `${brief}: possibly ${first.suspect}.`,
      brief,
      effect: 'Reads and writes work for now.',
      support,
      ownConsequences: ['many-watchers', 'member-differs'],
      evidence: leaks.map(({ member, text }) => `${member.label}: ${text}`),
      steps: [onHost(first.member, `etcdoc diagnose ${first.diagnostic}`, 'helps to find the client'), first.remedy],
    };
  },
};
