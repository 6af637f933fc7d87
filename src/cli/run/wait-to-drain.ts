import { clockTime } from '../../model/basics/clock.ts';
import { canDrain, drainExitCode, drainsNamed } from '../../model/maintenance/can-drain.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { canDrainText, noMemberText } from '../../report/can-drain-text.ts';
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
    // A time or a figure that moves on is no other answer; digits in a name stand behind a letter or a dash.
    const answer = refused.map(({ label, brief }) => `${label}:${brief.replace(/ \d[\w.]*/g, '')}`).join();
    const text = all.length === 0 ? noMemberText(view) : canDrainText(refused);
    if (answer !== last) process.stderr.write(`${clockTime(view.at)} ${withoutSecrets(text)}`);
    last = answer;
    return true;
  };
}
