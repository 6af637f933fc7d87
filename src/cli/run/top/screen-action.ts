import type { Connection } from '../../../etcd/transport/connection.ts';
import { screenActions } from '../../../model/actions/actions.ts';
import type { ActionEvent } from '../../../model/actions/outcome.ts';
import { changesCluster } from '../../../model/actions/steps.ts';
import type { AskUser } from '../../../model/core/consent.ts';
import type { ActionId, IgnorableReason } from '../../../model/core/option-values.ts';
import { type MakePlan, prepareAction } from '../../../tools/actions/run-action.ts';

type ScreenAction = {
  readonly id: ActionId;
  readonly memberId: string | undefined;
  readonly signal: AbortSignal;
  readonly ask: AskUser;
  readonly connection: Connection;
  readonly ignoredReasons: readonly IgnorableReason[] | undefined;
  /** Adds a completed step to the events and the recording. */
  readonly onStepDone: (text: string) => void;
};

export async function* runScreenAction(request: ScreenAction): AsyncGenerator<ActionEvent> {
  const { id, memberId, signal, ask, connection, ignoredReasons, onStepDone } = request;
  const entry = screenActions.find((action) => action.id === id);
  if (entry === undefined) throw new Error(`there is no action ${id} here`);
  const makePlan: MakePlan = (view, disk) => {
    const target = view.members.find((member) => member.id === memberId);
    return entry.plan({ ...view, ignoredReasons }, target, disk);
  };
  const prepared = await prepareAction(makePlan, connection, signal);
  yield { kind: 'planned', planned: 'plan' in prepared ? prepared.plan : prepared };
  const run = 'plan' in prepared ? await prepared.confirm(ask) : undefined;
  if (run === undefined || signal.aborted) return;
  for await (const event of run(signal)) {
    if (event.kind === 'step' && event.outcome.status !== 'skipped' && changesCluster(event.outcome.step))
      onStepDone(`${id}: ${event.outcome.text}`);
    yield event;
  }
}
