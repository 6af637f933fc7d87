import * as z from 'zod';
import { getOwn, isRecord } from '../../../util/json.ts';
import { type FaultFact, faultFields } from '../fault-facts.ts';
import { faultEffects } from '../field-values.ts';
import { zNumber, zText, zTexts } from './fields.ts';

export const startFaultSchema = z.object({
  effect: z.enum(faultEffects),
  /** The gate's answer: `no` if the fault is certain, `unknown` if it is likely, and `note` if it is only possible. */
  answer: z.enum(['no', 'unknown', 'note']),
  /** It only closes the gate, because it can be deliberate or has an alert of its own. */
  isSilent: z.boolean().optional(),
  fact: z.record(z.string().max(40), zText).pipe(z.custom<FaultFact>(isKnownFact, 'unknown fault')),
  /** Set if the fault comes from these keys of a distribution's config, which etcd gets only at its next start. */
  pending: z.object({ files: zTexts, keys: zTexts }).optional(),
});

export const startFaultsSchema = z.array(startFaultSchema).max(100);

export function isKnownFact(fact: unknown): boolean {
  if (!isRecord(fact)) return false;
  const fields: readonly string[] | undefined = getOwn(faultFields, String(fact.kind));
  return fields?.every((name) => fact[name] !== undefined) === true;
}

export const startInspectionSchema = z.object({
  /** The unit, manifest or config from which etcd starts, if one was found. */
  launchFile: zText.optional(),
  /** All settings of the start were read. A wrapper script, for example, can add its own. */
  isComplete: z.boolean(),
  /** The running etcd serves its clients and follows a leader. */
  isWorking: z.boolean(),
  /** The files of the launch that have changed since the running etcd, or its supervisor, read them. */
  changedFiles: zTexts,
  /** Other files that define etcd's static pod. */
  strayManifests: zTexts.optional(),
  /** The unit that starts etcd. `startsAtBoot` is undefined if systemd did not respond. */
  unit: z.object({ name: zText, startsAtBoot: z.boolean().optional() }).optional(),
});

const supervisorStates = ['running', 'starting', 'stopped', 'failing', 'unknown'] as const;

export const supervisorSampleSchema = z.object({
  unit: zText,
  state: z.enum(supervisorStates),
  /** The unit runs nothing but etcd, so its journal is etcd's log. */
  isEtcd: z.boolean().optional(),
  lastError: zText.optional(),
});

export const podErrorSchema = z.object({ text: zText, at: zNumber, logFile: zText.optional() });
