import { formatInteger, formatRatio, joinLabels } from '../../util/format.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { isPresent, type Optional, onHost } from '../core/step.ts';
import type { CheckTag } from '../core/traits.ts';
import { getPageSpan, rankIncreases } from '../history/page-span.ts';
import { failedCalls } from '../metrics/registry/requests.ts';
import { metricRegistry } from '../metrics/registry.ts';
import { handledCallsFamily } from '../sample/client-errors.ts';
import type { Finding } from '../view/finding.ts';
import { findDifferences } from '../view/members/member-differences.ts';
import { isSaturated } from '../view/members/shortage.ts';
import type { MemberView } from '../view/view.ts';
import { type CauseContext, connectionChecks, detail, type PossibleCause } from './cause-definition.ts';
import { shortageSteps } from './host/shortage-steps.ts';
import { listSupportingFacts } from './local/apply-evidence.ts';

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
  const title = 'saturated host CPU';
  const steps = shortageSteps['busy-host'](host);
  return {
    ...cause,
    confidence: 'low',
    title,
    publicText: { title, step: steps[0] },
    headline: `${cause.cpuSymptom} are slow, and the host CPU of ${joinLabels(saturated)} is saturated.`,
    brief,
    effect: 'Reads and writes work, but can be slow.',
    against: undefined,
    evidence: [describeSaturation(host), ...evidence],
    steps: [
      ...steps,
      // The other steps are for a guess that only applies if the problem persists with idle CPU time.
      ...cause.steps.map(detail),
    ],
  };
}

/** Marks a symptom that no cause explains, and adds the available evidence and the diagnostic to run next. */
export function describeUnexplained(context: CauseContext, finding: Finding): Finding {
  const { members } = context.view;
  const member = members.find(({ id }) => id === finding.subject);
  const { tags = [], diagnostic } = findCheck(finding.check) ?? {};
  const isSymptom = tags.some((tag) => symptomTags.includes(tag));
  const isOpen = finding.severity !== 'info' && (isSymptom || connectionChecks.includes(finding.check));
  const facts = isOpen ? listSupportingFacts(context, { support: [finding] }) : [];
  if (!member || !diagnostic || !isSymptom)
    return facts.length === 0 ? finding : { ...finding, evidence: [...(finding.evidence ?? []), ...facts] };
  const evidence = [
    'the cause is unknown',
    finding.check === 'grpc-failed' && describeFailedCalls(context, member),
    isSaturated(member) && describeSaturation(member),
    ...facts,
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
