import { namesOf } from '../basics/format.ts';
import { listRestartRisks } from '../checks/restart-risks.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf, onlyOne } from './evidence.ts';

/** Members that share a risk are reported together. */
export const restartRisk: CauseRow = {
  id: 'restart-risk',
  title: 'restart risk',
  reads: "the open data files, mounts and CA files of each member's process",
  namedBy: ['restart-risk'],
  find: (context) => {
    const { view, commands } = context;
    const affected = findingsOf(context, ['restart-risk']).flatMap((finding) => {
      const member = view.members.find(({ id }) => id === finding.subject);
      const risk = member && listRestartRisks(member, view).find(({ check }) => check === 'restart-risk');
      return member && risk ? { finding, member, risk } : [];
    });
    return [...Map.groupBy(affected, ({ risk }) => risk.id).values()].flatMap((group) => {
      if (group[0] === undefined) return [];
      const { member, risk } = group[0];
      const members = group.map((one) => one.member);
      return {
        about: onlyOne(members),
        confidence: 'high',
        headline: `${members.length > 1 ? 'Each of ' : ''}${namesOf(members)}: ${risk.text}.`,
        effect: risk.effect,
        support: group.map(({ finding }) => finding),
        evidence: [...new Set(group.map((one) => one.risk.why))],
        steps: [risk.losesData && commands.snapshot(member), risk.remedy],
      };
    });
  },
};
