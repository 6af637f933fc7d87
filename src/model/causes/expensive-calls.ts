import { formatPerSecond, formatRatio } from '../basics/format.ts';
import { onHost } from '../basics/step.ts';
import { describeCalls, explainCpuUse } from '../checks/unusual-cpu.ts';
import type { CauseRow } from './cause-row.ts';
import { findingsOf } from './evidence.ts';
import { loadChecks } from './overload.ts';
/** Calls of one gRPC method use up a member's CPU, which then looks like a slow disk, network or host. */
export const expensiveCalls: CauseRow = {
  id: 'expensive-calls',
  title: 'expensive calls',
  chart: 'cpu',
  diagnostic: 'clients',
  states: ['notice'],
  reads: 'the unusual-cpu finding',
  namedBy: ['unusual-cpu'],
  find: (context) =>
    context.view.members.flatMap((member) => {
      const support = findingsOf(context, ['unusual-cpu'], member.id);
      const use = support.length > 0 ? explainCpuUse(context.moment, member, context.view) : undefined;
      if (use?.culprit === undefined) return [];
      const { culprit, changed } = use;
      const isLogin = culprit.name === 'Authenticate';
      const brief = `${member.label} is busy with ${isLogin ? 'password logins' : `${culprit.name} calls`}`;
      return {
        about: member,
        confidence: isLogin ? 'high' : 'medium',
        headline: `${brief}: ${formatPerSecond(culprit.perSecond)}, at ${formatRatio(use.cores)} of a CPU.`,
        brief,
        effect: 'Reads and writes work, but can be slow.',
        support,
        ownConsequences: [...loadChecks, 'heartbeat-failures', 'linearizable-read'],
        evidence: [
          isLogin && 'each login checks a bcrypt hash, which is slow by design',
          ...[culprit, ...changed.filter((one) => one !== culprit).slice(0, 2)].map(describeCalls),
        ],
        steps: [
          isLogin
            ? 'Change the clients to log in once and reuse the token, or to use client certificates'
            : `Make the client call ${culprit.name} less often`,
          onHost(member, 'etcdoc diagnose clients', 'shows the connected clients'),
        ],
      };
    }),
};
