import { disarmCorruptWords, isOn } from '../view/alarms.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf, onlyOne } from './evidence.ts';

/** etcd has compared its members, found that their data differs, and refuses every write from then on. */
export const dataDiffers: CauseRow = {
  id: 'data-differs',
  title: 'data differs',
  reads: 'alarms in Status.errors',
  namedBy: ['alarm-corrupt'],
  find: (context) => {
    const support = findingsOf(context, ['alarm-corrupt']);
    if (support.length === 0) return [];
    const { commands, view } = context;
    const named = view.members.filter((member) => isOn(member, 'CORRUPT'));
    return {
      about: onlyOne(named),
      confidence: 'high',
      headline: 'The members hold different data: etcd refuses every write.',
      dont: 'end the alarm first: clients would go on with data that differs',
      support,
      consequences: ['grpc-failed', 'proposals-failed', 'revision-lag'],
      evidence: ['etcd has compared its members, and raised the alarm CORRUPT'],
      steps: [
        commands.etcdoc('diagnose hashkv', 'shows which member differs'),
        'replace that member, after a snapshot of it, and only if all others agree',
        commands.etcdoc(disarmCorruptWords(view), 'ends the alarm, and only when all agree'),
      ],
    };
  },
};
