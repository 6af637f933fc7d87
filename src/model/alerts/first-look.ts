import { answered, tellsNothing } from '../sample/access.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Finding } from '../view/finding.ts';

/** The first samples show no rate, and nothing that has to last: when they look well, that says little. */
const blindMs = 3000;
/** What is found later has begun while we looked. */
const longestMs = 15_000;

/**
 * Takes the samples one after the other, and tells whether what is found in one may have been so before we looked. While nobody answers nothing is
 * seen: then the first look begins anew.
 */
export function createFirstLook(): (facts: Facts, findings: readonly Finding[], ms: number) => boolean {
  let firstMs: number | undefined;
  let answeredBefore = 0;
  let isOver = false;
  return ({ members }, findings, ms) => {
    const answering = members.filter(({ sample }) => answered(sample)).length;
    firstMs ??= ms;
    // That a member went was seen.
    isOver ||= answering < answeredBefore || ms - firstMs > longestMs;
    answeredBefore = answering;
    const isOn = !isOver;
    isOver ||= ms - firstMs >= blindMs && findings.every(({ severity }) => severity === 'info');
    if (members.every(({ sample }) => tellsNothing(sample))) [firstMs, isOver] = [undefined, false];
    return isOn;
  };
}
