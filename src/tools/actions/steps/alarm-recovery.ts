import type { CompareStep, DisarmStep, GrowthStep, TryWriteStep } from '../../../model/actions/plan.ts';
import { describeDataGrowth, explainRemainingAlarm, listDisarmable } from '../../../model/actions/space.ts';
import { pickLeaderOrVoter } from '../../../model/causes/evidence.ts';
import { gatewayWriter } from '../../../model/sample/writes-sample.ts';
import { formatAlarmTypes, isAlarmActive } from '../../../model/view/alarms.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { describeWriteTarget, type WriterView } from '../../../model/view/writes-view.ts';
import { errorMessage } from '../../../text/errors.ts';
import { formatDuration, formatSeconds, plural } from '../../../util/format.ts';
import { streamEvents } from '../../diagnostics/diagnostic.ts';
import { hashKvDiagnostic } from '../../diagnostics/hashkv.ts';
import { writersDiagnostic } from '../../diagnostics/writers.ts';
import {
  FatalStepError,
  getElapsedSeconds,
  type RunStep,
  type StepContext,
  StepStoppedError,
  toProgress,
} from '../action-context.ts';

/** Runs `etcdoc diagnose hashkv`. A voter that cannot be compared counts as a mismatch. */
export const runCompareStep: RunStep<CompareStep> = async function* (_, context) {
  const started = performance.now();
  const { view, client, deadlineMs } = context;
  const { members } = await client(pickLeaderOrVoter(view)?.id ?? '').memberList(deadlineMs);
  if (members.some(({ id, learner }) => !learner && !view.members.some((member) => member.id === id)))
    throw new FatalStepError('the data cannot be compared, because not all voters are queried: remove --no-expand');
  const run = hashKvDiagnostic.run({ ...context, signal: context.cancelled, confirmed: false, load: {} });
  for await (const event of streamEvents(hashKvDiagnostic, run)) {
    if (event.kind === 'progress') yield toProgress(`comparing the data: ${event.text}`);
    else if (event.result.level !== 'ok')
      throw new FatalStepError(`${event.result.headline} (see etcdoc diagnose hashkv)`);
    else return { text: event.result.headline, seconds: getElapsedSeconds(started) };
  }
  throw new FatalStepError('the data was not compared');
};

const disarmTimeoutMs = 15_000;

/** Disarms the alarms until no member reports them. The members' state decides success, not the call's result. */
export const runDisarmStep: RunStep<DisarmStep> = async function* ({ alarms }, context) {
  const { writer, view, refresh, deadlineMs, cancelled } = context;
  const started = performance.now();
  yield toProgress(`disarming ${formatAlarmTypes(alarms)}`);
  let latest = view;
  let contactId = '';
  let active = alarms;
  while (true) {
    let problem: string | undefined;
    contactId = pickLeaderOrVoter(latest)?.id ?? contactId;
    for (const type of active)
      for (const { memberId } of listDisarmable(latest, type))
        await writer(contactId)
          .disarm(type, memberId, deadlineMs)
          .catch((error) => {
            problem = errorMessage(error);
          });
    latest = await refresh();
    active = active.filter((type) => listDisarmable(latest, type).length > 0);
    const [first] = active;
    if (first === undefined) break;
    if (cancelled.aborted) throw new StepStoppedError(`the ${first} alarm is still active`);
    if (performance.now() - started > disarmTimeoutMs)
      throw new Error(problem ?? `the ${first} alarm is back${first === 'NOSPACE' ? ': a member is still full' : ''}`);
  }
  const stopReason = explainRemainingAlarm(latest);
  const text = `${formatAlarmTypes(alarms)} ${plural(alarms, 'is', 'are')} disarmed${stopReason ? ' for this host' : ''}`;
  return { text, seconds: getElapsedSeconds(started), stopReason };
};

/** The key has a lease, so it expires even if etcdoc is killed. */
const testKey = new TextEncoder().encode('etcdoc/write-test');
const leaseSeconds = 60;

export const runTryWriteStep: RunStep<TryWriteStep> = async function* (_, { writer, view, deadlineMs }) {
  yield toProgress('writing a key');
  const { grantLease, put, revokeLease } = writer(pickLeaderOrVoter(view)?.id ?? '');
  const lease = await grantLease(leaseSeconds, deadlineMs);
  try {
    const seconds = await put({ key: testKey, value: new Uint8Array(), lease }, deadlineMs);
    return { text: `writes work: a test write took ${formatSeconds(seconds)}`, seconds };
  } finally {
    await revokeLease(lease, deadlineMs);
  }
};

/** Measures database growth while running `etcdoc diagnose writers`. Fails if the database fills up again. */
export const runGrowthStep: RunStep<GrowthStep> = async function* ({ seconds }, context) {
  const first = await context.refresh();
  const writerSearch = findTopWriter({ ...context, view: { ...first, windowSeconds: seconds } });
  const until = first.at + seconds * 1000;
  let last = first;
  let firstFull = isFull(first) ? first : undefined;
  while (last.at < until && !context.cancelled.aborted) {
    yield toProgress(`watching writes, ${Math.ceil((until - last.at) / 1000)} s left`);
    last = await context.refresh(1000);
    firstFull ??= isFull(last) ? last : undefined;
  }
  const { writer, text } = await writerSearch;
  if (context.cancelled.aborted) throw new Error('watching the writes was interrupted');
  if (firstFull === undefined)
    return { text: `${describeDataGrowth(first, last)}; ${text}`, seconds: (last.at - first.at) / 1000 };
  const otherHost = explainRemainingAlarm(firstFull);
  if (otherHost !== undefined) throw new FatalStepError(otherHost);
  const after = firstFull === first ? 'already' : `after ${formatDuration((firstFull.at - first.at) / 1000)}`;
  const detail = writer === undefined ? 'writers cannot be identified while all writes are rejected' : text;
  throw new FatalStepError(
    `the database is full again ${after}: stop ${writer ?? 'the writer'} first, then try again; ${detail}`,
  );
};

const isFull = (view: ClusterView): boolean => isAlarmActive(view, 'NOSPACE');

type WriterSummary = {
  /** The top writer, described by the resource that it writes if its name is unknown. */
  readonly writer?: string | undefined;
  readonly text: string;
};

/** Watches all keys if the WAL cannot be read. The user agreed to that as part of the plan. */
async function findTopWriter({ view, connection, client, deadlineMs, cancelled }: StepContext): Promise<WriterSummary> {
  const subject = { view, connection, load: {} };
  try {
    const confirmed = (await writersDiagnostic.getPrompt?.(subject)) !== undefined;
    const run = writersDiagnostic.run({ ...subject, confirmed, client, deadlineMs, signal: cancelled });
    for await (const event of streamEvents(writersDiagnostic, run)) {
      if (event.kind !== 'result') continue;
      const top = event.result.data?.writers[0];
      return { text: event.result.headline, writer: top && describeWriter(top) };
    }
    return { text: 'the search for writers was interrupted' };
  } catch (error) {
    return { text: `writers could not be identified: ${errorMessage(error)}` };
  }
}

function describeWriter(entry: WriterView): string {
  const { writer } = entry;
  return writer === undefined || writer === gatewayWriter ? `the writer of ${describeWriteTarget(entry)}` : writer;
}
