import { formatInteger, formatRatio, formatTimes, joinLabels } from '../../util/format.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { findRepeatedWarning, type RepeatedWarning } from '../checks/members/log-warning.ts';
import { isPresent, type Optional, onHost } from '../core/step.ts';
import type { CheckTag } from '../core/traits.ts';
import { getPageSpan, rankIncreases } from '../history/page-span.ts';
import { failedCalls } from '../metrics/registry/requests.ts';
import { metricRegistry } from '../metrics/registry.ts';
import { handledCallsFamily } from '../sample/client-errors.ts';
import type { Finding } from '../view/finding.ts';
import { findDifferences } from '../view/member-differences.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, detail, type PossibleCause } from './cause-definition.ts';
import { getFindings, listAffectedMembers } from './evidence.ts';
import { describeBusyHost, isSaturated } from './host/shortage.ts';

/** Adds the evidence that applies to any cause: a saturated host, and how its member differs from the others. */
export function addGeneralEvidence(context: CauseContext, cause: PossibleCause): PossibleCause {
  if (cause.support.length === 0) return cause;
  const { members } = context.view;
  const member = members.find(({ id }) => id === cause.about?.id);
  const differences = member ? describeDifferences(member, members) : describeSettings(members);
  const isSlow = cause.support.some(({ check }) => findCheck(check)?.tags?.includes('latency'));
  const isAffected = (other: MemberView) =>
    other === member || cause.support.some(({ subject }) => subject === other.id);
  const saturated = isSlow ? members.filter(isSaturated).filter(isAffected) : [];
  const [host] = saturated;
  const baseEvidence = cause.evidence.some(isPresent) ? cause.evidence : cause.support.map(({ text }) => text);
  const evidence = [
    ...baseEvidence,
    ...differences.map((text) => (member && cause.confidence === 'high' ? detail(text) : text)),
  ];
  if (host === undefined) return differences.length === 0 ? cause : { ...cause, evidence };
  if (!cause.cpuSymptom) return { ...cause, evidence: [...evidence, describeSaturation(host)] };
  const brief = `The host CPU of ${joinLabels(saturated)} is saturated`;
  return {
    ...cause,
    confidence: 'low',
    headline: `${brief}, which possibly causes the ${cause.cpuSymptom}.`,
    brief,
    effect: 'Reads and writes work, but can be slow.',
    against: undefined,
    dont: undefined,
    evidence: [describeSaturation(host), ...evidence],
    steps: [...describeBusyHost(host).steps, 'If the problem persists with idle CPU time, continue:', ...cause.steps],
  };
}

/** Marks a symptom that no cause explains, and adds the available evidence and the diagnostic to run next. */
export function describeUnexplained(context: CauseContext, finding: Finding): Finding {
  const { members } = context.view;
  const member = members.find(({ id }) => id === finding.subject);
  const { tags = [], diagnostic } = findCheck(finding.check) ?? {};
  if (!member || !diagnostic || !tags.some((tag) => symptomTags.includes(tag))) return finding;
  const evidence = [
    'the cause is unknown',
    finding.check === 'grpc-failed' && describeFailedCalls(context, member),
    isSaturated(member) && describeSaturation(member),
    ...describeDifferences(member, members),
  ].filter(isPresent);
  // A cluster of one has no peer network, so only its disk or CPU can delay it.
  const id = diagnostic === 'network' && members.length === 1 ? 'disk' : diagnostic;
  const isRemote = id === 'network' || id === 'health';
  const step = isRemote ? context.commands.etcdoc(`diagnose ${id}`) : onHost(member, `etcdoc diagnose ${id}`);
  const remedy = id === diagnostic ? finding.remedy : "Check this member's disk and CPU.";
  return { ...finding, remedy, unexplained: { evidence, step: context.commands.addShellHint(step) } };
}

const symptomTags: readonly CheckTag[] = ['request', 'heartbeat', 'lag'];
const maxDifferences = 3;

/** Leaves out metrics with thresholds, because their own findings report them. */
const describeDifferences = (member: MemberView, members: readonly MemberView[]): readonly string[] =>
  findDifferences(member, members)
    .filter(({ metric }) => metric === undefined || metricRegistry[metric].levels === undefined)
    .slice(0, maxDifferences)
    .map(({ text }) => text);

const describeSettings = (members: readonly MemberView[]): readonly string[] =>
  members
    .flatMap((member) =>
      findDifferences(member, members).flatMap(({ kind, text }) =>
        kind === 'setting' ? `${member.label}: ${text}` : [],
      ),
    )
    .slice(0, maxDifferences);

const describeSaturation = ({ label, readings }: MemberView): string =>
  `host CPU usage on ${label} is ${formatRatio(readings.hostCpuRatio.value ?? 1)}`;

function describeFailedCalls({ moment }: CauseContext, { id }: MemberView): Optional<string> {
  const span = getPageSpan(moment, id, 60);
  const [method] = rankIncreases(span, handledCallsFamily, 'grpc_method', failedCalls);
  const methodFailures = { ...failedCalls, grpc_method: method?.name ?? '' };
  const [code] = rankIncreases(span, handledCallsFamily, 'grpc_code', methodFailures);
  return method && code && `${formatInteger(code.count)} ${method.name} calls failed with ${code.name}`;
}

/** Peers retry several times per second. etcdoc's own probes of the peer port cause fewer warnings than this. */
const minRepeats = 20;

/** Adds the warning that an unresponsive local etcd keeps logging. A known reason replaces the guessed headline. */
export function addLoggedWarning({ moment, view }: CauseContext, cause: PossibleCause): PossibleCause {
  const warning = moment.sample.diagnostics?.warnings?.find(
    ({ memberId, count }) =>
      count >= minRepeats &&
      (view.clusterId === undefined || cause.support.some(({ subject }) => subject === memberId)),
  );
  const port = moment.member(cause.about?.id ?? '')?.peerPort;
  // What a frozen process logged earlier is not the reason.
  if (warning === undefined || cause.severity === 'info' || port?.state === 'silent') return cause;
  const { title, advice, count, text } = warning;
  const logged = `the local etcd logged this ${formatTimes(count)} in a minute: ${text}`;
  if (title === undefined) return { ...cause, evidence: [...cause.evidence, logged] };
  const brief = `${cause.about?.label ?? 'The local etcd'} cannot join its peers`;
  return { ...cause, headline: `${brief}: ${title}.`, brief, evidence: [logged, ...cause.evidence], steps: [advice] };
}

/** The warnings behind the `log-warning` findings. */
export const listRepeatedWarnings = (context: CauseContext): readonly RepeatedWarning[] =>
  listAffectedMembers(context, getFindings(context, ['log-warning'])).flatMap(
    (member) => findRepeatedWarning(context.moment, context.view, member) ?? [],
  );

/** A repeated warning about TLS connections to the client port. */
export const findRejectedClient = (context: CauseContext): RepeatedWarning | undefined =>
  listRepeatedWarnings(context).find(({ finding }) => finding.client !== undefined);
