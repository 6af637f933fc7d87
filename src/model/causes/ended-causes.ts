import { formatDuration } from '../../util/format.ts';
import { findCheck } from '../checks/custom-thresholds.ts';
import { trimPeriod } from '../core/message.ts';
import { getWorstSeverity } from '../core/severity.ts';
import { afterEffectSeconds, type Disturbance, isSymptom } from '../view/after-effects.ts';
import type { Cause } from '../view/cause.ts';
import type { Finding } from '../view/finding.ts';
import { findCauseDefinition } from './causes.ts';

/** Returns the latest sighting of each cause that `current` no longer shows, while it can have after-effects. */
export function listEndedCauses(earlier: readonly Cause[], at: number, current: readonly Cause[]): readonly Cause[] {
  const sightings = [...earlier, ...current].sort((a, b) => (b.seenAt ?? 0) - (a.seenAt ?? 0));
  return earlier.filter(
    (cause) =>
      cause === sightings.find((other) => other.cause === cause.cause && other.subject === cause.subject) &&
      cause.severity !== 'info' &&
      findCauseDefinition(cause)?.pastState !== undefined &&
      at - (cause.seenAt ?? 0) <= afterEffectSeconds * 1000,
  );
}

/** A cause is over once the symptoms that pointed to it are gone. */
export function toDisturbance(cause: Cause, findings: readonly Finding[]): Disturbance | [] {
  if (findings.some((finding) => isSupport(finding, cause))) return [];
  const subject = cause.subject === 'cluster' ? 'the cluster' : cause.subjectName;
  return { text: `${subject} ${findCauseDefinition(cause)?.pastState}`, endedAt: cause.seenAt ?? 0 };
}

/** A cause stays while its symptom lasts and has no other explanation, because its evidence can be near a threshold. */
export function retainCause(cause: Cause, unexplained: readonly Finding[], at: number): Cause | [] {
  const explains = unexplained.filter((finding) => isSupport(finding, cause));
  if (explains.length === 0) return [];
  const age = formatDuration((at - (cause.seenAt ?? at)) / 1000);
  const why = [
    `the evidence last showed this ${age} ago, and the symptoms continue`,
    ...explains.map(({ text }) => text),
  ];
  // The full headline has figures that are out of date.
  const headline = `${trimPeriod(cause.brief ?? cause.headline)}.`;
  const severity = getWorstSeverity(explains);
  return { ...cause, confidence: 'medium', severity, headline, effect: undefined, why, evidence: why, explains };
}

const isSupport = ({ check, subject }: Finding, cause: Cause): boolean =>
  cause.because.includes(check) &&
  isSymptom(findCheck(check) ?? {}) &&
  (cause.subject === 'cluster' || cause.subject === subject);
