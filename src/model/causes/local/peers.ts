import { formatTimes } from '../../../util/format.ts';
import { findNodeMember } from '../../checks/host/local-node.ts';
import { describeUnreadLog } from '../../checks/members/log-warning.ts';
import { listFaults } from '../../commands/fault-advice.ts';
import { findLoggedAdvice } from '../../commands/log-advice.ts';
import { listPolledTargets, type PolledTarget } from '../../commands/polled-targets.ts';
import type { CheckId } from '../../core/check-id.ts';
import { timings } from '../../core/timings.ts';
import { getQuorumSize, hasNeverJoined, seesLeader } from '../../sample/access.ts';
import type { LoggedWarning } from '../../sample/log-sample.ts';
import type { Finding } from '../../view/finding.ts';
import { type CauseContext, connectionChecks } from '../cause-definition.ts';
import { getFindings } from '../evidence.ts';
import { classifyConnectFailure } from '../members/witnesses.ts';
import type { LocalEvidence } from './local-evidence.ts';

/** The faults in the files of a local etcd without a leader. One that is certain explains why it lacks its peers. */
export function listFileFaults(context: CauseContext): readonly LocalEvidence[] {
  const { moment, view } = context;
  const member = findNodeMember(moment, view);
  if (member !== undefined && seesLeader(member.sample) === true) return [];
  return listFaults(moment.sample.localNode, 'exit', 'tls', 'data', 'peers')
    .slice(0, 2)
    .map(({ effect, answer, text, brief, remedy }) => {
      const found = effect === 'peers' && answer === 'no' ? findSymptoms(context) : undefined;
      const symptoms = found && [...found, ...getFindings(context, ['restart-risk'], member?.id ?? '')];
      return { member, symptoms, reason: symptoms && { text: brief }, facts: [text], steps: [remedy] };
    });
}

/** These also fail clients, and a cluster without peers. */
const shortages = ['open-files', 'disk-full'];

/** Empty unless running members lack their peers, and the local etcd keeps logging why. */
export function listJoinWarnings(context: CauseContext): readonly LocalEvidence[] {
  const warning = listWarnings(context).find(({ title }) => title !== undefined);
  const symptoms = warning && !isOlderThanSymptoms(context) ? findSymptoms(context) : undefined;
  if (warning?.title === undefined || symptoms === undefined) return [];
  const { memberId, title, finding } = warning;
  return [
    {
      member: context.view.members.find(({ id }) => id === memberId),
      symptoms,
      logKind: finding?.kind,
      reason: { state: shortages.includes(finding?.kind ?? '') ? 'is failing' : undefined, text: title },
      facts: [quote(warning)],
      steps: [findLoggedAdvice(warning)],
    },
  ];
}

/** The findings that a fix of the connections would clear. Undefined if that would give the members no quorum. */
function findSymptoms(context: CauseContext): readonly Finding[] | undefined {
  const targets = listPolledTargets(context.view);
  const gone = targets.filter(isGone);
  if (targets.length - gone.length < getQuorumSize(targets.length)) return undefined;
  const localId = context.moment.sample.localEtcd?.memberId;
  if (gone.some(({ id }) => id === localId)) return undefined;
  const findings = getFindings(context, connectionChecks).filter(
    ({ subject, severity }) => severity !== 'info' && !gone.some(({ id }) => id === subject),
  );
  return findings.length === 0 ? undefined : findings;
}

/** A member that waits for its peers accepts connections. One that is down or frozen has another problem. */
function isGone({ error, peerPort, member }: PolledTarget): boolean {
  // A member that has never joined has no client URL to try.
  if (error === undefined || (member && hasNeverJoined(member.sample))) return false;
  const isFrozen = peerPort?.state === 'silent' || member?.sample.host?.etcdProcess?.state === 'stopped';
  return isFrozen || classifyConnectFailure(error) !== 'silent';
}

/** A line that had its own alert while all members were connected, as from a port scanner, is not the reason. */
function isOlderThanSymptoms({ alerts, view }: CauseContext): boolean {
  const findStart = (checks: readonly CheckId[]) =>
    Math.min(
      ...alerts.flatMap(({ check, raisedAt, clearedAt }) =>
        checks.includes(check) && clearedAt === undefined ? raisedAt : [],
      ),
    );
  return findStart(['log-warning']) + timings.startSeconds * 1000 < Math.min(findStart(connectionChecks), view.at);
}

/** Quotes what the local etcd keeps logging. A sure cause omits the lines that only repeat what the checks measure. */
export function quoteLocalLog(context: CauseContext, isSure: boolean, known: readonly string[]): string | undefined {
  const warning = listWarnings(context).find(({ finding }) => finding !== undefined || !isSure);
  if (warning === undefined) return isSure ? undefined : describeUnreadLog(context.moment);
  return known.some((text) => text.includes(warning.text)) ? undefined : quote(warning);
}

const quote = ({ count, text }: LoggedWarning): string =>
  `the local etcd logged this at least ${formatTimes(count)}: ${text}`;

/** etcd 3.4 logs etcdoc's own probes of the peer port as rejected connections, but fewer than this in a minute. */
const minRejections = 20;

const listWarnings = ({ moment }: CauseContext): readonly LoggedWarning[] =>
  moment.sample.diagnostics?.warnings?.filter(
    ({ count, finding }) => finding?.kind !== 'tls-refused' || count >= minRejections,
  ) ?? [];
