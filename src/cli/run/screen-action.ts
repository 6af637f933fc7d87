import { type MakePlan, prepareAction } from '../../actions/prepare-action.ts';
import type { Connection } from '../../collector/wire/connection.ts';
import { actions } from '../../model/actions/actions.ts';
import type { ActionEvent } from '../../model/actions/outcome.ts';
import { changesCluster } from '../../model/actions/steps.ts';
import type { ActionId } from '../../model/basics/action-id.ts';
import type { Ask } from '../../model/basics/consent.ts';

type ScreenAction = {
  readonly id: ActionId;
  readonly memberId: string | undefined;
  readonly signal: AbortSignal;
  readonly ask: Ask;
  readonly connection: Connection;
  /** Adds a completed step to the events and the recording. */
  readonly noteDone: (text: string) => void;
};

export async function* runScreenAction(request: ScreenAction): AsyncGenerator<ActionEvent> {
  const { id, memberId, signal, ask, connection, noteDone } = request;
  const entry = actions.find((action) => action.id === id);
  if (entry === undefined) throw new Error(`there is no action ${id} here`);
  const makePlan: MakePlan = (view, disk) => {
    const target = view.members.find((member) => member.id === memberId);
    return entry.plan(view, target, disk);
  };
  const prepared = await prepareAction(makePlan, connection, signal);
  yield { kind: 'planned', planned: 'plan' in prepared ? prepared.plan : prepared };
  const run = 'plan' in prepared ? await prepared.agree(ask) : undefined;
  if (run === undefined || signal.aborted) return;
  for await (const event of run(signal)) {
    if (event.kind === 'step' && event.outcome.how !== 'skipped' && changesCluster(event.outcome.step))
      noteDone(`${id}: ${event.outcome.text}`);
    yield event;
  }
}
