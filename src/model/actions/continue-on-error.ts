import type { ActionResult } from './outcome.ts';

/** Why --continue-on-error has not led to the next member; undefined when no member was left, or a person has ended the run. */
export function whyNotContinued({ how, outcomes, left }: ActionResult, continueOnError: boolean): string | undefined {
  const last = outcomes.at(-1);
  if (how === 'cancelled' || last === undefined || !left.some(({ kind }) => kind === 'defragment')) return undefined;
  if (last.how === 'failed' && last.ends !== true) return '--continue-on-error=false ends the run at the first failure';
  if (!continueOnError) return undefined;
  return last.how === 'stopped'
    ? '--continue-on-error does not go on here: only while all voters are well, and no other run is under way'
    : '--continue-on-error does not go on after etcd has failed in a step or refused it: the next member could fail, too';
}
