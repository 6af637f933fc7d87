import { capitalize } from '../../../util/strings.ts';
import { findNodeMember, findNodeProblem } from '../../checks/host/local-node.ts';
import { trimPeriod } from '../../core/message.ts';
import { isPresent } from '../../core/step.ts';
import type { Finding } from '../../view/finding.ts';
import type { CauseContext, CauseDefinition } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';

export const localNodeFault: CauseDefinition = {
  id: 'local-node',
  title: 'fault on this node',
  outranks: ['certificate', 'restart-risk', 'partition'],
  hasOutageEffect: true,
  diagnostic: 'logs',
  find: (context) => {
    const { moment, view } = context;
    const support = getFindings(context, ['local-node']);
    const problem = support.length === 0 ? undefined : findNodeProblem(moment, view);
    if (!problem || problem.id === 'only-member' || listCertificateSymptoms(context).length > 0) return [];
    const { id, text, brief = text, effect, evidence, remedy, severity, fault } = problem;
    const isClient = id === 'client';
    return {
      about: findNodeMember(moment, view),
      confidence: 'high',
      headline: `${capitalize(text, ['etcd', 'k0s'])}.`,
      brief: capitalize(brief, ['etcd', 'k0s']),
      effect,
      affectsClients: severity === 'critical',
      support,
      consequences: isClient ? ['leases-stale', 'endpoint-down', 'unlisted-endpoint'] : ['leases-stale'],
      ownConsequences: [fault && ('restart-risk' as const), isClient && ('log-warning' as const)].filter(isPresent),
      evidence,
      steps: [trimPeriod(remedy)],
    };
  },
};

/** The finding about the node's client, if no file explains it and the certificate cause has the better advice. */
export function listCertificateSymptoms(context: CauseContext): readonly Finding[] {
  const { moment, view } = context;
  const findings = getFindings(context, ['local-node']);
  const error = findings.length === 0 ? undefined : findNodeProblem(moment, view)?.error;
  const isShared = error?.code !== undefined && moment.sample.localNode?.ownClient !== undefined;
  return isShared || error?.code === 'client-cert-expired' ? findings : [];
}
