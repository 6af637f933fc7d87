import { findNodeMember } from '../../checks/host/local-node.ts';
import { describeUnreadLog } from '../../checks/members/log-warning.ts';
import { isPresent, type Optional } from '../../core/step.ts';
import { seesLeader } from '../../sample/access.ts';
import type { Finding } from '../../view/finding.ts';
import type { MemberView } from '../../view/view.ts';
import {
  type CauseContext,
  type CauseDefinition,
  connectionChecks,
  detail,
  isDetail,
  listAllowedSteps,
  type PossibleCause,
  type Remainder,
} from '../cause-definition.ts';
import { listExits, listFailedServices, listProbeRestarts } from './exits.ts';
import type { LocalEvidence, LocalReason } from './local-evidence.ts';
import { listFileFaults, listJoinWarnings, quoteLocalLog } from './peers.ts';
import { listProcessFacts } from './process.ts';
import { listMissingStarts, listUnfinishedStarts, quoteSupervisor } from './starts.ts';

/** The first source with a reason explains a cause. The others add their facts. */
const sources = [
  listExits,
  listMissingStarts,
  listFailedServices,
  listUnfinishedStarts,
  listFileFaults,
  listJoinWarnings,
  listProbeRestarts,
];

export const listLocalEvidence = (context: CauseContext): readonly LocalEvidence[] =>
  sources.flatMap((source) => source(context));

type Candidate = { readonly definition: CauseDefinition; readonly cause: PossibleCause };

/**
 * The only place where a cause gets what this host knows. A reason replaces a guess, or a cause that names only a
 * state. A cause that has its own reason gets the facts, and absorbs the warning about the same error.
 */
export function applyLocalEvidence(
  context: CauseContext,
  evidence: readonly LocalEvidence[],
  candidates: readonly Candidate[],
): readonly Candidate[] {
  const owns = ({ explainsLog }: CauseDefinition, kind: string | undefined) => explainsLog?.includes(kind ?? '');
  const isClaimed = ({ logKind }: LocalEvidence) => candidates.some(({ definition }) => owns(definition, logKind));
  return candidates.map(({ definition, cause }) => {
    const relevant = evidence.filter((item) => concerns(context, item, cause, definition));
    const isSure = cause.confidence === 'high' && !definition.acceptsLocalReason;
    const main = isSure ? undefined : relevant.find((item) => item.reason && !isClaimed(item));
    const absorbed = [
      ...(main?.symptoms ? relevant : []),
      ...evidence.filter(({ logKind }) => owns(definition, logKind)),
    ];
    const warnings = context.findings.filter(
      ({ logged }) =>
        logged &&
        (absorbed.some(({ logKind }) => logKind === logged.kind) ||
          (!logged.isAboutClient && owns(definition, logged.kind))),
    );
    const consequences = [
      ...(cause.consequences ?? []),
      ...absorbed.flatMap(({ symptoms = [] }) => symptoms),
      ...warnings,
    ];
    const updated = main?.reason
      ? applyReason(context, cause, main.reason, main, relevant)
      : addFacts(context, { definition, cause }, relevant, isSure);
    return { definition, cause: { ...updated, consequences } };
  });
}

const isSymptom = ({ check }: Finding): boolean => connectionChecks.includes(check) || check === 'unlisted-endpoint';

/** Whether a cause is about the etcd that the evidence is about, alone or among others. */
function concerns(
  { view }: CauseContext,
  { member, symptoms, isPast }: Pick<LocalEvidence, 'member' | 'symptoms' | 'isPast'>,
  { about, support, severity }: Pick<PossibleCause, 'about' | 'support' | 'severity'>,
  { acceptsLocalReason }: Pick<CauseDefinition, 'acceptsLocalReason'> = {},
): boolean {
  if (isPast)
    return about?.id === member?.id && support.length > 0 && support.every(({ check }) => check === 'member-restarted');
  if (symptoms !== undefined) return severity !== 'info' && support.some((finding) => symptoms.includes(finding));
  if (member !== undefined && about?.id === member.id) return acceptsLocalReason || support.some(isSymptom);
  return support.filter(isSymptom).some(({ check, subjectType, subject }) => {
    if (subjectType === 'member') return subject === member?.id || (!member && view.clusterId === undefined);
    // An unlisted etcd explains only a failing endpoint, not the state of the cluster.
    return (
      view.clusterId === undefined ||
      (subjectType === 'endpoint' || check === 'unlisted-endpoint') === (member === undefined)
    );
  });
}

function applyReason(
  context: CauseContext,
  cause: PossibleCause,
  reason: LocalReason,
  main: LocalEvidence,
  relevant: readonly LocalEvidence[],
): PossibleCause {
  const { lead, evidence, steps, ...kept } = findRemainder(cause, main);
  const { headline, brief } = formatReason(nameState(context, cause, reason, main.member), reason);
  const label = lead === undefined || main.member === undefined ? '' : `${main.member.label}: `;
  const [first, ...facts] = [main, ...relevant].flatMap(({ facts }) => facts.filter(isPresent));
  const process = main.symptoms ? listProcessFacts(context, cause.support) : [];
  return {
    ...cause,
    ...(lead === undefined
      ? { confidence: 'high', headline, brief, publicText: reason.publicText }
      : { headline: `${lead} ${headline}` }),
    ...kept,
    hasLocalReason: true,
    evidence: [label + first, ...new Set(facts.filter((fact) => fact !== first)), ...process, ...evidence],
    steps: [...(main.steps ?? []), ...steps],
    against: undefined,
    cpuSymptom: undefined,
  };
}

function findRemainder(cause: PossibleCause, { member, symptoms }: LocalEvidence): Remainder {
  const { about, headline, evidence, steps, confidence, describeRemainder } = cause;
  // The evidence of a weak guess only lists possible reasons.
  if (symptoms)
    return {
      evidence: confidence === 'low' ? evidence.map(detail) : evidence,
      steps: listAllowedSteps(cause).map(detail),
    };
  if (describeRemainder) return describeRemainder(member);
  return about && about.id === member?.id
    ? { evidence: evidence.map(detail), steps: [] }
    : { lead: headline, evidence, steps };
}

function nameState(
  { view }: CauseContext,
  { about }: PossibleCause,
  { state }: LocalReason,
  member?: MemberView,
): string {
  if (state !== undefined) return `${member?.label ?? 'The local etcd'} ${state}`;
  if (about === undefined && view.clusterId !== undefined) return 'Members cannot connect';
  return `${about?.label ?? 'The local etcd'} cannot connect to its peers`;
}

/** The header of a screen has room for this much at 120 columns, and at 80. */
const maxLength = { headline: 82, brief: 52 };

function formatReason(state: string, { text, notes = [] }: LocalReason): Pick<PossibleCause, 'headline' | 'brief'> {
  const headlines = notes.map((note) => `${state} (${note}): ${text}.`);
  const room = maxLength.brief - state.length;
  return {
    headline: headlines.find(({ length }) => length <= maxLength.headline) ?? `${state}: ${text}.`,
    brief: `${state}: ${text.length <= room ? text : `${text.slice(0, Math.max(10, room - 3)).trimEnd()}...`}`,
  };
}

/** The facts come before a guess, and after the proof of a sure cause. */
function addFacts(
  context: CauseContext,
  { definition, cause }: Candidate,
  relevant: readonly LocalEvidence[],
  isSure: boolean,
): PossibleCause {
  const own = cause.evidence.some(isPresent) ? cause.evidence.filter(isPresent) : cause.support.map(({ text }) => text);
  const known = own.map((item) => (isDetail(item) ? item.detail : item));
  const isNew = (fact: Optional<string>): fact is string =>
    isPresent(fact) && !known.some((text) => text.includes(fact));
  const facts = relevant.flatMap(({ facts }) => facts).filter(isNew);
  const isProblem = cause.severity
    ? cause.severity !== 'info'
    : cause.support.some(({ severity }) => severity !== 'info');
  // If a member is certainly down, the log of a peer only repeats that it is unreachable.
  const isDown = definition.reportsDowntime === true && cause.confidence === 'high';
  const supporting = isProblem
    ? listSupportingFacts(context, cause, isSure, isDown, [...known, ...facts]).filter(isNew)
    : [];
  const step = cause.confidence === 'high' ? undefined : relevant.find(({ symptoms }) => !symptoms)?.steps?.[0];
  if (facts.length + supporting.length === 0) return cause;
  // The measured symptom stays first. In an outage, nothing was measured.
  const position = !isSure && (definition.hasOutageEffect || definition.isPast || step) ? 0 : 1;
  const evidence = isSure
    ? [...own.toSpliced(position, 0, ...facts), ...supporting]
    : own.toSpliced(position, 0, ...facts, ...supporting);
  return {
    ...cause,
    evidence: [...new Set(evidence)],
    steps: [step, ...cause.steps.filter((other) => JSON.stringify(other) !== JSON.stringify(step))],
  };
}

/** The facts about the local process, its log and its supervisor that are not a reason by themselves. */
export function listSupportingFacts(
  context: CauseContext,
  problem: Pick<PossibleCause, 'about' | 'support'>,
  isSure = false,
  isDown = false,
  known: readonly string[] = [],
): readonly string[] {
  const { moment, view } = context;
  const { localNode, diagnostics } = moment.sample;
  const member = findNodeMember(moment, view);
  const isAway = !(member && seesLeader(member.sample)) && concerns(context, { member }, problem);
  const isUnread = isAway && member?.access !== 'full';
  return [
    isUnread && describeUnreadLog(moment),
    isAway && localNode?.supervisor?.state !== 'failing' && diagnostics?.complaint?.text,
    isUnread && localNode?.supervisor && quoteSupervisor(localNode.supervisor),
    ...(isSure ? [] : listProcessFacts(context, problem.support)),
    quoteLocalLog(context, isSure || isDown, known),
  ].filter(isPresent);
}
