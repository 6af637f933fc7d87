import { withResult } from '../../diagnostics/diagnostic.ts';
import { hashKv } from '../../diagnostics/hashkv.ts';
import { keyspace } from '../../diagnostics/keyspace/keyspace.ts';
import { writers } from '../../diagnostics/writers.ts';
import type { CompareStep, ContentsStep, DisarmStep, GrowthStep, TryWriteStep } from '../../model/actions/plan.ts';
import { growthText } from '../../model/actions/room.ts';
import { formatDuration, formatSeconds, plural } from '../../model/basics/format.ts';
import { alarmsNamed, isOn } from '../../model/view/alarms.ts';
import { isVoter } from '../../model/view/quorum.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { errorMessage } from '../../text/errors.ts';
import { EndedByPerson, EndOfRun, progress, type RunStep, type StepContext } from '../action-context.ts';

/** Runs `etcdoc diagnose hashkv`. A voter that cannot be compared counts as a mismatch. */
export const compare: RunStep<CompareStep> = async function* (_, context) {
  const started = performance.now();
  const { view, client, deadlineMs } = context;
  const { members } = await client(view.members.find(isVoter)?.id ?? '').memberList(deadlineMs);
  if (members.some(({ id, learner }) => !learner && !view.members.some((member) => member.id === id)))
    throw new EndOfRun('the data cannot be compared, because not all voters are queried: remove --no-expand');
  const run = hashKv.run({ ...context, signal: context.cancelled, agreed: false, load: {} });
  for await (const event of withResult(hashKv, run)) {
    if (event.kind === 'progress') yield progress(`comparing the data: ${event.text}`);
    else if (event.result.verdict !== 'ok') throw new EndOfRun(`${event.result.summary} (see etcdoc diagnose hashkv)`);
    else return { text: event.result.summary, seconds: (performance.now() - started) / 1000 };
  }
  throw new EndOfRun('the data was not compared');
};

const disarmTimeoutMs = 15_000;

/** Disarms the alarms until no member reports them. The members' state decides success, not the call's result. */
export const disarm: RunStep<DisarmStep> = async function* ({ alarms }, { writer, view, look, deadlineMs, cancelled }) {
  const started = performance.now();
  yield progress(`disarming ${alarmsNamed(alarms)}`);
  let latest = view;
  let leaderId = '';
  let active = alarms;
  while (true) {
    let problem: string | undefined;
    leaderId = latest.leader.id ?? leaderId;
    for (const type of active)
      for (const { memberId } of latest.alarms.filter((alarm) => alarm.type === type))
        await writer(leaderId)
          .disarm(type, memberId, deadlineMs)
          .catch((error) => {
            problem = errorMessage(error);
          });
    latest = await look();
    active = active.filter((type) => isOn(latest, type));
    const [first] = active;
    if (first === undefined) break;
    if (cancelled.aborted) throw new EndedByPerson(`the ${first} alarm is still active`);
    if (performance.now() - started > disarmTimeoutMs)
      throw new Error(problem ?? `the ${first} alarm is back${first === 'NOSPACE' ? ': a member is still full' : ''}`);
  }
  const text = `${alarmsNamed(alarms)} ${plural(alarms, 'is', 'are')} disarmed`;
  return { text, seconds: (performance.now() - started) / 1000 };
};

/** The key has a lease, so it expires even if etcdoc is killed. */
const testKey = new TextEncoder().encode('etcdoc/write-test');
const leaseSeconds = 60;

export const tryWrite: RunStep<TryWriteStep> = async function* (_, { writer, view, deadlineMs }) {
  yield progress('writing a key');
  const { grantLease, put, revokeLease } = writer(view.leader.id ?? '');
  const lease = await grantLease(leaseSeconds, deadlineMs);
  try {
    const seconds = await put({ key: testKey, value: new Uint8Array(), lease }, deadlineMs);
    return { text: `writes work: a test write took ${formatSeconds(seconds)}`, seconds };
  } finally {
    await revokeLease(lease, deadlineMs);
  }
};

/** Runs `etcdoc diagnose keyspace` and returns its summary. */
export const contents: RunStep<ContentsStep> = async function* (_, context) {
  const { view, connection, client, deadlineMs, cancelled } = context;
  const started = performance.now();
  const runContext = { view, connection, client, deadlineMs, signal: cancelled, agreed: false, load: {} };
  if (keyspace.needs !== 'members' || keyspace.effect !== 'read') throw new Error('it reads members');
  for await (const event of withResult(keyspace, keyspace.run(runContext))) {
    if (event.kind === 'result') return { text: event.result.summary, seconds: (performance.now() - started) / 1000 };
    yield progress(`counting keys: ${event.text}`);
  }
  throw new Error('the keys were not counted');
};

/** Measures database growth while running `etcdoc diagnose writers`. Fails if the database fills up again. */
export const growth: RunStep<GrowthStep> = async function* ({ seconds }, context) {
  const first = await context.look();
  const writerSearch = findTopWriter({ ...context, view: { ...first, windowSeconds: seconds } });
  const until = first.at + seconds * 1000;
  let last = first;
  let full = isFull(first) ? first : undefined;
  while (last.at < until && !context.cancelled.aborted) {
    yield progress(`watching writes, ${Math.ceil((until - last.at) / 1000)} s left`);
    last = await context.look(1000);
    full ??= isFull(last) ? last : undefined;
  }
  const { writer, text } = await writerSearch;
  if (context.cancelled.aborted) throw new Error('watching the writes was interrupted');
  if (full === undefined) return { text: `${growthText(first, last)}; ${text}`, seconds: (last.at - first.at) / 1000 };
  const after = full === first ? 'already' : `after ${formatDuration((full.at - first.at) / 1000)}`;
  const detail = writer === undefined ? 'writers cannot be identified while all writes are rejected' : text;
  throw new EndOfRun(
    `the database is full again ${after}: stop ${writer ?? 'the writer'} first, then try again; ${detail}`,
  );
};

const isFull = (view: ClusterView): boolean => isOn(view, 'NOSPACE');

type WriterSummary = {
  /** The top writer, described by the resource that it writes if its name is unknown. */
  readonly writer?: string | undefined;
  readonly text: string;
};

/** Watches all keys if the WAL cannot be read. The user agreed to that as part of the plan. */
async function findTopWriter({ view, connection, client, deadlineMs, cancelled }: StepContext): Promise<WriterSummary> {
  if (writers.needs !== 'members' || writers.effect !== 'read') throw new Error('it reads members');
  const subject = { view, connection, load: {} };
  try {
    const agreed = (await writers.asks?.(subject)) !== undefined;
    const run = writers.run({ ...subject, agreed, client, deadlineMs, signal: cancelled });
    for await (const event of withResult(writers, run)) {
      if (event.kind !== 'result') continue;
      const { summary, table } = event.result;
      const [name, resource] = table?.rows[0] ?? [];
      return { text: summary, writer: name === '-' ? resource && `the writer of ${resource}` : name };
    }
    return { text: 'the search for writers was interrupted' };
  } catch (error) {
    return { text: `writers could not be identified: ${errorMessage(error)}` };
  }
}
