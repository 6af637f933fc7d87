import { capitalize } from '../../../util/strings.ts';
import { findNodeMember, findNodeProblem } from '../../checks/host/local-node.ts';
import { describeUnreadLog } from '../../checks/members/log-warning.ts';
import { trimPeriod } from '../../core/message.ts';
import { isPresent, type Optional } from '../../core/step.ts';
import { seesLeader } from '../../sample/access.ts';
import { listFaults } from '../../sample/local-node.ts';
import type { Finding } from '../../view/finding.ts';
import type { CauseContext, CauseDefinition, PossibleCause } from '../cause-definition.ts';
import { connectionChecks } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { explainExit, quoteSupervisor } from '../members/server-log-evidence.ts';

export const localNodeFault: CauseDefinition = {
  id: 'local-node',
  title: 'fault on this node',
  outranks: ['certificate', 'restart-risk', 'partition'],
  hasOutageEffect: true,
  diagnostic: 'logs',
  inputs: "this host's API server connection, files and logs",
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
      isLogged: id === 'logged',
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

/** Whether a cause is about the etcd on this host, or about all members. */
function concernsLocalEtcd({ moment }: CauseContext, { about, support }: PossibleCause): boolean {
  const id = moment.sample.localNode?.memberId;
  const isLocal = ({ subjectType, subject }: Finding) => subjectType !== 'member' || subject === id;
  const isSymptom = ({ check }: Finding) => connectionChecks.includes(check) || check === 'unlisted-endpoint';
  return support.some((finding) => isSymptom(finding) && (isLocal(finding) || about?.id === id));
}

/**
 * Adds what this host knows about an etcd that does not serve, whichever cause explains that: its last exit, the faults
 * in its files, what starts it, and a log that could not be read.
 */
export function addNodeEvidence(context: CauseContext, cause: PossibleCause): PossibleCause {
  const { moment, view } = context;
  const { localNode, diagnostics } = moment.sample;
  const member = findNodeMember(moment, view);
  const isFollowing = member !== undefined && seesLeader(member.sample) === true;
  if (cause.severity === 'info' || isFollowing || !concernsLocalEtcd(context, cause)) return cause;
  const exit = explainExit(context, view.members) ?? explainExit(context, []);
  // A unit that does not start at boot raises no alert while etcd runs, but it explains why etcd does not.
  const unstarted =
    localNode?.supervisor?.state === 'stopped' ? localNode.faults?.filter(({ effect }) => effect === 'supervisor') : [];
  const faults = [
    ...(unstarted ?? []).filter(({ isSilent }) => isSilent),
    ...listFaults(localNode, 'exit', 'tls', 'data', 'peers'),
  ];
  const { supervisor } = localNode ?? {};
  const isUnexplained = exit?.failure === undefined && !cause.isLogged && member?.access !== 'full';
  const isNew = (fact: Optional<string>): fact is string =>
    isPresent(fact) && !cause.evidence.some((item) => typeof item === 'string' && item.includes(fact));
  const reasons = [exit?.failure && exit.evidence, ...faults.slice(0, 2).map(({ text }) => text)].filter(isNew);
  const others = [
    isUnexplained && describeUnreadLog(moment),
    supervisor?.state !== 'failing' && diagnostics?.complaint?.text,
    isUnexplained && supervisor && quoteSupervisor(supervisor),
  ].filter(isNew);
  if (reasons.length + others.length === 0) return cause;
  const [first, ...rest] = cause.evidence.filter(isPresent);
  // etcd's own error, or a cause that is certain of another reason, stays first.
  const isOpen = exit?.failure === undefined && (cause.isLogged || cause.confidence !== 'high');
  return {
    ...cause,
    evidence: [...(isOpen ? [...reasons, first] : [first, ...reasons]), ...others, ...rest],
    steps: [...new Set([isOpen && faults[0]?.remedy, ...cause.steps])],
  };
}
