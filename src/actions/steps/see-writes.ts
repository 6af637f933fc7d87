import { withResult } from '../../diagnostics/diagnostic.ts';
import { keyspace } from '../../diagnostics/keyspace/keyspace.ts';
import { writers } from '../../diagnostics/writers.ts';
import { growthText } from '../../model/actions/growth-text.ts';
import type { ContentsStep, GrowthStep } from '../../model/actions/plan.ts';
import { formatDuration } from '../../model/basics/format.ts';
import { isOn } from '../../model/view/alarms.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { EndOfRun, progress, type RunStep, type StepContext } from '../action-context.ts';

/** What `etcdoc diagnose keyspace` tells, in one sentence. */
export const contents: RunStep<ContentsStep> = async function* (_, context) {
  const { view, connection, client, deadlineMs, cancelled } = context;
  const started = performance.now();
  const asked = { view, connection, client, deadlineMs, signal: cancelled, agreed: false, load: {} };
  if (keyspace.needs !== 'members' || keyspace.effect !== 'read') throw new Error('it reads members');
  for await (const event of withResult(keyspace, keyspace.run(asked))) {
    if (event.kind === 'result') return { text: event.result.summary, seconds: (performance.now() - started) / 1000 };
    yield progress(`counting keys: ${event.text}`);
  }
  throw new Error('the keys were not counted');
};

/** How fast the data grows, and what `etcdoc diagnose writers` tells of the same time. Fails when the database is full again meanwhile. */
export const growth: RunStep<GrowthStep> = async function* ({ seconds }, context) {
  const first = await context.look();
  const writing = whoWrites({ ...context, view: { ...first, windowSeconds: seconds } });
  const until = first.at + seconds * 1000;
  let last = first;
  let full = isFull(first) ? first : undefined;
  while (last.at < until && !context.cancelled.aborted) {
    yield progress(`watching writes, ${Math.ceil((until - last.at) / 1000)} s left`);
    last = await context.look(1000);
    full ??= isFull(last) ? last : undefined;
  }
  const { writer, text } = await writing;
  if (context.cancelled.aborted) throw new Error('watching the writes was interrupted');
  if (full === undefined) return { text: `${growthText(first, last)}; ${text}`, seconds: (last.at - first.at) / 1000 };
  const after = full === first ? 'already' : `after ${formatDuration((full.at - first.at) / 1000)}`;
  const who = writer === undefined ? 'writers cannot be identified while all writes are rejected' : text;
  throw new EndOfRun(
    `the database is full again ${after}: stop ${writer ?? 'the writer'} first, then try again; ${who}`,
  );
};

const isFull = (view: ClusterView): boolean => isOn(view, 'NOSPACE');

type Writing = {
  /** Who writes most, or what is written where that is not known. */
  readonly writer?: string | undefined;
  readonly text: string;
};

/** A watch of all keys where no log can be read; the plan says so. */
async function whoWrites({ view, connection, client, deadlineMs, cancelled }: StepContext): Promise<Writing> {
  if (writers.needs !== 'members' || writers.effect !== 'read') throw new Error('it reads members');
  const subject = { view, connection, load: {} };
  try {
    const agreed = (await writers.asks?.(subject)) !== undefined;
    const run = writers.run({ ...subject, agreed, client, deadlineMs, signal: cancelled });
    for await (const event of withResult(writers, run)) {
      if (event.kind !== 'result') continue;
      const { summary, table } = event.result;
      const [who, what] = table?.rows[0] ?? [];
      return { text: summary, writer: who === '-' ? what && `the writer of ${what}` : who };
    }
    return { text: 'the search for writers was interrupted' };
  } catch (error) {
    return { text: `writers could not be identified: ${errorMessage(error)}` };
  }
}
