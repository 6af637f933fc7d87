import { formatDuration, joinNames } from '../../../util/format.ts';
import { type DescribedFault, listFaults } from '../../commands/fault-advice.ts';
import { findLoggedAdvice } from '../../commands/log-advice.ts';
import { trimPeriod } from '../../core/message.ts';
import { type Severity, sortBySeverity } from '../../core/severity.ts';
import { isPresent } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import type { Moment } from '../../history/moment.ts';
import { hasResponded, seesLeader } from '../../sample/access.ts';
import { describeEmptyStart } from '../../sample/log-sample.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { Facts } from '../../view/facts.ts';
import { isServerFault } from '../../view/service.ts';
import type { MemberView } from '../../view/view.ts';
import type { Check } from '../check.ts';
import { markUnmeasured, toMemberSubject } from '../check.ts';

/** A member can respond to etcdoc, and serve metrics, while its node cannot use it. */
export const localNodeCheck: Check = {
  id: 'local-node',
  title: 'node cannot use its etcd',
  alertText: 'the node cannot use its etcd',
  alertRemedy: 'Run etcdoc check on its host, which names the reason.',
  runbook: 'configuration-risks',
  diagnostic: 'logs',
  states: ['unhealthy', 'unreachable'],
  inputs: "this host's API server connection, files and logs",
  evaluate: (facts, { moment }) => {
    const problem = findNodeProblem(moment, facts);
    if (problem === undefined) return [];
    const { severity, text, evidence, remedy } = problem;
    const member = findNodeMember(moment, facts);
    const subject = member && toMemberSubject(member);
    return { ...subject, severity, text, evidence, remedy: `${trimPeriod(remedy)}.`, source: 'this host' };
  },
  unmeasured: (_, { moment }) => {
    const { localNode, diagnostics } = moment.sample;
    if (localNode?.isPending || diagnostics?.isPending)
      return markUnmeasured({
        text: localNode?.isPending
          ? 'the files of this host have not been read yet'
          : 'the automatic diagnostics have not finished',
        reason: 'collecting',
        isNotable: true,
      });
    return localNode ? [] : markUnmeasured("needs etcdoc on a member's host, with access to its settings");
  },
  isInconclusive: (_, member) => member?.sample.host?.isStartPending === true,
};

export type NodeProblem = {
  readonly id: 'only-member' | 'identity' | 'client' | 'logged' | 'empty-start' | 'ignored-peers';
  readonly severity: Severity;
  readonly text: string;
  /** A shorter form of `text`. */
  readonly brief?: string | undefined;
  readonly effect?: string | undefined;
  readonly evidence: readonly string[];
  readonly remedy: string;
  /** The fault in the host's files that explains it. */
  readonly fault?: DescribedFault | undefined;
  /** The error of a client, unless a file explains it. */
  readonly error?: SampleError | undefined;
};

export const findNodeMember = ({ sample }: Moment, { members }: Facts): MemberView | undefined =>
  members.find(({ id }) => id === sample.localEtcd?.memberId);

/** The worst problem that only this host shows. */
export function findNodeProblem(moment: Moment, facts: Facts): NodeProblem | undefined {
  if (moment.sample.localNode === undefined) return undefined;
  const rules = [checkOnlyMember, checkIdentity, checkClient, checkClientLogs, checkEmptyStart, checkIgnoredPeers];
  return sortBySeverity(rules.flatMap((rule) => rule(moment, facts) ?? []))[0];
}

/** Whether the local data lists no other member, and that one is not running. */
export function isOnlyMemberDown(moment: Moment): boolean {
  const { diagnostics, members, endpoints } = moment.sample;
  if (!diagnostics?.isOnlyMember || members.length > 1 || members.some(hasResponded)) return false;
  const errors = [...members.flatMap(({ statusError }) => statusError ?? []), ...endpoints.map(({ error }) => error)];
  return !hasLastingProcess(moment) && errors.some(({ code }) => code === 'port-closed');
}

/** A crash loop also has a process now and then. */
export const hasLastingProcess = ({ sample, at }: Moment): boolean =>
  sample.diagnostics?.processes?.some(({ startedAt }) => at - startedAt > timings.startSeconds * 1000) === true;

const checkOnlyMember = (moment: Moment): NodeProblem | undefined =>
  isOnlyMemberDown(moment)
    ? {
        id: 'only-member',
        severity: 'critical',
        text: 'the cluster is down: its only member is not running',
        evidence: ['the data on this host lists no other member'],
        remedy: 'Start etcd with its data. If it exits, run etcdoc diagnose logs',
      }
    : undefined;

function checkIdentity({ sample }: Moment): NodeProblem | undefined {
  const [fault] = listFaults(sample.localNode, 'identity');
  const effect = 'This server cannot finish starting.';
  return (
    fault && {
      id: 'identity',
      severity: 'critical',
      text: fault.text,
      effect,
      evidence: ['RKE2 and K3s wait until the member list has their own address'],
      remedy: fault.remedy,
      fault,
    }
  );
}

function checkClient({ sample }: Moment): NodeProblem | undefined {
  const { localNode, members } = sample;
  const { apiServer, ownClient } = localNode ?? {};
  const isApiServer = apiServer?.error !== undefined;
  const { endpoint, error } = (isApiServer ? apiServer : ownClient) ?? {};
  const [fault] = [...listFaults(localNode, 'clients'), ...(error?.kind === 'tls' ? listFaults(localNode, 'tls') : [])];
  if (error === undefined || !(fault || members.some(hasResponded))) return undefined;
  // Discovery can pick a certificate that no real client uses.
  const isCertain = isApiServer || (apiServer === undefined && (fault !== undefined || isServerFault(error)));
  const brief = isApiServer ? 'the API server cannot use etcd' : "this node's client certificate does not work";
  const { text: reason, brief: shortReason } = error.problem ?? { text: error.text, brief: error.text };
  return {
    id: 'client',
    severity: isCertain ? 'critical' : 'warning',
    text: `${brief}: ${fault?.brief ?? shortReason}`,
    brief,
    effect: isApiServer ? 'New connections fail. Open ones can still work.' : undefined,
    evidence: [fault?.text, `a connection to ${endpoint} with its settings fails: ${reason}`].filter(isPresent),
    remedy:
      fault?.remedy ??
      `Compare ${isApiServer ? "the API server's etcd endpoints and certificates" : 'the certificates on this host'} with etcd's settings, and correct the side that changed`,
    fault,
    error: fault ? undefined : error,
  };
}

function checkClientLogs(moment: Moment, facts: Facts): NodeProblem | undefined {
  const { diagnostics, localNode } = moment.sample;
  const member = findNodeMember(moment, facts);
  // Without a working etcd, its clients fail too. The cause of the outage then quotes them.
  if (diagnostics?.complaint === undefined || !member || !seesLeader(member.sample)) return undefined;
  const { text, brief, lastAt, isOwnError } = diagnostics.complaint;
  const isRestartRisk = isOwnError && localNode?.supervisor?.state === 'failing';
  if (isRestartRisk || lastAt < (member.startedAt ?? 0) + timings.startSeconds * 1000) return undefined;
  const evidence = [`it was last logged ${formatAge(moment, lastAt)} ago`];
  const remedy = findLoggedAdvice(diagnostics.complaint) ?? '';
  return { id: 'logged', severity: isOwnError ? 'warning' : 'critical', text, brief, evidence, remedy };
}

const formatAge = ({ at }: Pick<Moment, 'at'>, since: number): string => formatDuration(Math.max(0, at - since) / 1000);

/** The warning becomes a note after this long, because nobody can acknowledge a reinstall. */
const emptyStartWarningMs = 3_600_000;

function checkEmptyStart({ sample, at }: Moment): NodeProblem | undefined {
  const start = sample.diagnostics?.emptyStart;
  if (start === undefined) return undefined;
  const [fault] = listFaults(sample.localNode, 'data');
  const severity = at < start.at + emptyStartWarningMs ? 'warning' : 'info';
  return {
    id: 'empty-start',
    severity: fault ? 'critical' : severity,
    text: describeEmptyStart(start, at),
    brief: 'etcd started without data',
    fault,
    effect: 'Unless this is a reinstall, clients do not see their earlier data.',
    evidence: [fault?.text, `it found no WAL in ${start.dataDir}, and created a new cluster`].filter(isPresent),
    remedy: fault?.remedy ?? 'Check --data-dir and unmounted volumes. If the data is lost, run etcdoc rescue quorum',
  };
}

function checkIgnoredPeers({ sample }: Moment): NodeProblem | undefined {
  const names = sample.localNode?.ignoredPeers;
  // The member list can be newer than the inspection.
  if (names === undefined || sample.members.length !== 1) return undefined;
  return {
    id: 'ignored-peers',
    severity: 'warning',
    text: `etcd runs as a single-member cluster, but its --initial-cluster also names ${joinNames(names)}`,
    brief: 'etcd runs as a single-member cluster',
    effect: 'Its writes reach no other member.',
    evidence: [
      'its cluster ID shows that it was bootstrapped with one member',
      'etcd ignores --initial-cluster once it has data',
    ],
    remedy:
      'Save a snapshot on each host, because each can have different data. Then keep the one with the data that you need, and add the others to it (etcdoc rescue member). If one member is intended, correct --initial-cluster',
  };
}
