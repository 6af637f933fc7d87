import { clockTime } from '../../model/basics/clock.ts';
import { canDrain, drainExitCode, drainsNamed } from '../../model/maintenance/can-drain.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { noMemberText, notYetText } from '../../report/can-drain-text.ts';
import { withoutSecrets } from '../../text/clean.ts';
import type { ConnectionPlan } from '../options/connection-plan.ts';

/** Takes the views one after the other, and tells whether the answer for `name` is not yes yet. Each other answer is said once, on stderr. */
export function createWaitToDrain(
  name: string,
  { distribution, reach }: ConnectionPlan,
): (view: ClusterView) => boolean {
  let last: string | undefined;
  return (view) => {
    const all = canDrain(view, distribution, reach);
    const drains = drainsNamed(all, name);
    // A name that no member has does not come by waiting.
    if (all.length > 0 && drainExitCode(drains, name === 'all') === 0) return false;
    const refused = drains.filter((drain) => drainExitCode([drain], name === 'all') !== 0);
    const drain = refused.find(({ answer }) => answer !== 'unknown') ?? refused[0];
    // A time that moves on is no other answer.
    const answer = drain?.brief.replace(/ \d[\d.hm]*s\b/g, '') ?? '';
    const text = drain === undefined ? noMemberText(view) : notYetText(drain);
    if (answer !== last) process.stderr.write(`${clockTime(view.at)} ${withoutSecrets(text)}`);
    last = answer;
    return true;
  };
}
