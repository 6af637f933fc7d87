import type { Facts } from '../view/derive-view.ts';
import type { MemberView } from '../view/view.ts';
import type { Check } from './check.ts';

/** etcd tells its members apart by their ids, and does not mind. People and their scripts do. */
export const sameNameCheck: Check = {
  id: 'same-name',
  title: 'duplicate member name',
  reads: 'member list',
  evaluate: (facts) => {
    const groups = sharedNames(facts).map(([name, members]) => `${members.length} members are named ${name}`);
    if (groups.length === 0) return [];
    return {
      severity: 'info',
      text: groups.join(', '),
      remedy: 'Give each member a unique --name, and restart them one at a time. Keep each --data-dir unchanged.',
      source: 'etcd configuration: the name must be unique',
    };
  },
  unknown: ({ members }) => members.length === 0,
};

/** The names that more than one member has, with these members. */
export const sharedNames = ({ members }: Facts): readonly (readonly [string, readonly MemberView[]])[] =>
  [...Map.groupBy(members, ({ sample }) => sample.name)].filter(([name, group]) => name !== '' && group.length > 1);
