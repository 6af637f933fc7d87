import type { ActionResult } from './outcome.ts';

/** Why --continue-on-error has not led to the next member; undefined when no member was left, or a person has ended the run. */
export function whyNotContinued({ how, outcomes, left }: ActionResult, continueOnError: boolean): string | undefined {
  const last = outcomes.at(-1);
  if (how === 'cancelled' || last === undefined || !left.some(({ kind }) => kind === 'defragment')) return undefined;
  if (last.how === 'failed' && last.ends !== true)
    return '--continue-on-error=false stops the run at the first failure';
  if (!continueOnError) return undefined;
  return last.how === 'stopped'
    ? '--continue-on-error applies only while all voters are healthy and no other run is in progress'
    : '--continue-on-error does not apply after etcd failed or rejected a step, because the next member could fail too';
}
