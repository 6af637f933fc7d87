import { capitalised } from '../basics/capitalised.ts';
import { namesOf, plural } from '../basics/format.ts';
import { listChecksTagged } from '../checks/checks.ts';
import { isOn } from '../view/alarms.ts';
import type { Finding } from '../view/finding.ts';
import { awayVoters } from '../view/quorum.ts';
import { findQuotaMismatch } from '../view/quota-room.ts';
import type { CauseContext, CauseRow, PossibleCause } from './cause-row.ts';
import { findingsOf, onlyOne, readingTexts } from './evidence.ts';
export const quotaDiffers: CauseRow = {
  id: 'quota-differs',
  title: 'quotas differ',
  chart: 'database',
  reads: 'quotaBytes and dbSizeBytes of all members',
  namedBy: ['member-differs'],
  find: (context) => {
    const support = findingsOf(context, ['member-differs']).filter(({ severity }) => severity !== 'info');
    return (support.length > 0 && explainSmallQuota(context, support)) || [];
  },
};

/** Explains findings by a quota that is smaller than the others, if raising it to theirs is enough. */
export function explainSmallQuota(
  { view, commands }: CauseContext,
  support: readonly Finding[],
): PossibleCause | undefined {
  const mismatch = findQuotaMismatch(view);
  if (!mismatch?.isCure) return undefined;
  const { members, text, remedy } = mismatch;
  const hasAlarm = isOn(view, 'NOSPACE');
  const away = awayVoters(view);
  return {
    about: onlyOne(members),
    confidence: 'high',
    headline: `${text}${hasAlarm ? ` and ${plural(members, 'is', 'are')} full` : ''}.`,
    brief: `The quota of ${namesOf(members)} is ${hasAlarm ? 'too small' : 'smaller'}`,
    effect: 'Reads and writes work. At the smallest quota, all members reject writes.',
    dont: hasAlarm ? 'delete keys or history: the data fits in the larger quota' : undefined,
    support,
    consequences: [
      'member-differs',
      'quota-used',
      'growth-forecast',
      ...(hasAlarm ? listChecksTagged('server-error') : []),
    ],
    evidence: members.map(
      (member) => `${member.label}: ${readingTexts(member, ['dbSizeBytes', 'quotaBytes']).join(', ')}`,
    ),
    steps: [
      away.length > 0 && `Bring ${namesOf(away)} back first`,
      capitalised(remedy),
      hasAlarm && commands.disarm('restores writes'),
    ],
  };
}
