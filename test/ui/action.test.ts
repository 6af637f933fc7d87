import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { makeClusterView, makeMemberView } from '../../lab/samples/views.ts';
import { planDefragmentation } from '../../src/model/actions/defrag.ts';
import { type ActionEvent, concludeAction, type StepOutcome } from '../../src/model/actions/outcome.ts';
import { type ActionPlan, isPlan } from '../../src/model/actions/plan.ts';
import { createCommands } from '../../src/model/commands/commands.ts';
import type { AskUser } from '../../src/model/core/consent.ts';
import { findSuggestedAction } from '../../src/model/core/step.ts';
import { initialState } from '../../src/ui/state.ts';
import { makeScreen } from './make-screen.ts';
import { drawOverlay, makeOverlayProps } from './overlays/fixtures.ts';
import { checkPaneSize, toLineTexts } from './panes/fixtures.ts';

const members = [makeMemberView('cp-1', { role: 'leader' }), makeMemberView('cp-2'), makeMemberView('cp-3')];
const plan = planDefragmentation(makeClusterView(members), {
  compaction: true,
  moveLeader: true,
  isWholeCluster: true,
}) as ActionPlan;
const flushTimers = () => new Promise((resolve) => setTimeout(resolve));
const outcome: StepOutcome = {
  step: plan.steps[0] ?? { kind: 'compact' },
  status: 'done',
  text: 'compacted to revision 7',
};

/** Creates a screen whose action plans, asks for confirmation, and then runs one step per call to `go`. */
function createActionScreen() {
  const asked: string[] = [];
  let go = () => {};
  const screen = makeScreen({
    actionsDisabledReason: undefined,
    async *runAction(id, member, signal, ask: AskUser): AsyncGenerator<ActionEvent> {
      asked.push(`${id} ${member ?? ''}`.trim());
      yield { kind: 'planned', planned: plan };
      const agrees = await ask({ text: 'Defragment.', confirm: { word: '9c1f', description: 'the id' } });
      asked.push(agrees ? 'agreed' : 'declined');
      if (!agrees) return;
      yield { kind: 'progress', text: 'defragmenting cp-2: 3s' };
      await new Promise<void>((resolve) => {
        go = resolve;
      });
      yield { kind: 'step', outcome };
      const remaining = signal.aborted ? plan.steps.slice(1) : [];
      yield {
        kind: 'result',
        result: concludeAction(plan, { outcomes: [outcome], remaining, cancelled: signal.aborted }),
      };
    },
  });
  return { ...screen, asked, go: () => go(), footer: () => screen.screen.frame() };
}

describe('an action on the cluster', () => {
  test('is not allowed without the flag, and its key says how to allow it', () => {
    const { press } = makeScreen({ actionsDisabledReason: 'start etcdoc top with --allow-actions' });
    expect(press('X')).toMatchObject({
      overlay: { kind: 'none' },
      message: { text: 'X: start etcdoc top with --allow-actions' },
    });
  });

  test('is chosen from a list, shows its plan and runs only after typed confirmation', async () => {
    const { press, asked } = createActionScreen();
    press('X');
    expect(press('down').overlay).toEqual({ kind: 'actions', cursor: 1 });
    expect(press('enter').actionRun).toMatchObject({ id: 'defrag', running: true });
    await flushTimers();
    expect(press().actionRun?.question?.confirm?.word).toBe('9c1f');
    // Every key is typed into the confirmation word, including keys that have a binding elsewhere.
    expect(press(...'9cq', 'backspace').actionRun?.typed).toBe('9c');
    expect(press('enter').message?.text).toContain('type 9c1f');
    await flushTimers();
    expect(asked).toEqual(['defrag']);
    expect(press(...'9c1f', 'enter').overlay).toEqual({ kind: 'none' });
    await flushTimers();
    expect(asked).toEqual(['defrag', 'agreed']);
  });

  test('continues in the background; its key shows progress, and Esc does not cancel it', async () => {
    const { press, go } = createActionScreen();
    press('X', 'down', 'enter');
    await flushTimers();
    press(...'9c1f', 'enter');
    await flushTimers();
    expect(press('j', 'k').actionRun).toMatchObject({ running: true, progress: 'defragmenting cp-2: 3s' });
    expect(press('X').overlay).toEqual({ kind: 'actionRun' });
    expect(press('esc')).toMatchObject({ overlay: { kind: 'none' }, actionRun: { running: true } });
    go();
    await flushTimers();
    expect(press().actionRun).toMatchObject({ running: false, outcomes: [outcome], result: { status: 'done' } });
  });

  test('is canceled by Esc at the prompt', async () => {
    const { press, asked } = createActionScreen();
    press('X', 'down', 'enter');
    await flushTimers();
    expect(press('esc').actionRun).toBeUndefined();
    await flushTimers();
    expect(asked).toEqual(['defrag', 'declined']);
  });

  test('stops after the current step when the UI closes', async () => {
    const { press, go, screen } = createActionScreen();
    press('X', 'down', 'enter');
    await flushTimers();
    press(...'9c1f', 'enter');
    await flushTimers();
    screen.close();
    go();
    await flushTimers();
    expect(screen.frame().state.actionRun?.result).toMatchObject({
      status: 'cancelled',
      remaining: plan.steps.slice(1),
    });
  });
});

test('the key runs the action that the first step offers', () => {
  const { moveLeader, etcdctl, rescue } = createCommands(undefined);
  const [, other] = members;
  if (other === undefined) throw new Error('there is another member');
  expect(findSuggestedAction(['look at the disk', moveLeader(other)])).toEqual({ id: 'move-leader', member: other.id });
  expect(findSuggestedAction([rescue('frees space on'), moveLeader(other)])).toEqual({ id: 'rescue' });
  expect(findSuggestedAction(['look at the disk', etcdctl(other, 'member remove', '8e9e')])).toBeUndefined();
});

test('the action page fills its area exactly for any member name', async () => {
  if (!isPlan(plan)) throw new Error('there is a plan');
  await fc.assert(
    fc.property(
      fc.integer({ min: 20, max: 220 }),
      fc.integer({ min: 2, max: 60 }),
      fc.string({ unit: 'binary', maxLength: 60 }),
      fc.boolean(),
      (columns, rows, text, asks) => {
        const question = asks ? { text, confirm: { word: text, description: text } } : undefined;
        const outcomes = [
          { ...outcome, text },
          { ...outcome, status: 'failed' as const, text },
        ];
        const planned = { ...plan, title: text, skipped: [text] };
        const actionRun = {
          sequence: 1,
          id: 'defrag' as const,
          planned,
          question,
          typed: text,
          progress: text,
          outcomes,
          running: true,
        };
        const props = makeOverlayProps({
          columns,
          rows,
          state: { ...initialState, overlay: { kind: 'actionRun' }, actionRun },
        });
        const lines = drawOverlay({ kind: 'actionRun' }, props);
        expect(checkPaneSize(lines, props)).toEqual([]);
        expect(toLineTexts(lines).join('')).not.toMatch(/\p{C}/u);
      },
    ),
    { numRuns: 100 },
  );
});
