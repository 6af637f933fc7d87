import { withResult } from '../../diagnostics/diagnostic.ts';
import { hashKv } from '../../diagnostics/hashkv.ts';
import type { CompareStep, DisarmStep, TryWriteStep } from '../../model/actions/plan.ts';
import { formatSeconds, plural } from '../../model/basics/format.ts';
import { alarmsNamed, isOn } from '../../model/view/alarms.ts';
import { isVoter } from '../../model/view/quorum.ts';
import { errorMessage } from '../../text/errors.ts';
import { EndedByPerson, EndOfRun, progress, type RunStep } from '../action-context.ts';

/** What `etcdoc diagnose hashkv` tells. A voter that could not be compared counts as one that differs. */
export const compare: RunStep<CompareStep> = async function* (_, context) {
  const started = performance.now();
  const { view, client, deadlineMs } = context;
  const { members } = await client(view.members.find(isVoter)?.id ?? '').memberList(deadlineMs);
  if (members.some(({ id, learner }) => !learner && !view.members.some((asked) => asked.id === id)))
    throw new EndOfRun('the data cannot be compared, because not all voters are queried: remove --no-expand');
  const run = hashKv.run({ ...context, signal: context.cancelled, agreed: false, load: {} });
  for await (const event of withResult(hashKv, run)) {
    if (event.kind === 'progress') yield progress(`comparing the data: ${event.text}`);
    else if (event.result.verdict !== 'ok') throw new EndOfRun(`${event.result.summary} (see etcdoc diagnose hashkv)`);
    else return { text: event.result.summary, seconds: (performance.now() - started) / 1000 };
  }
  throw new EndOfRun('the data was not compared');
};

const longestMs = 15_000;

/** Ends these alarms of each member that has raised one, and waits until no member has any. What they say counts, and not how a call ended. */
export const disarm: RunStep<DisarmStep> = async function* ({ alarms }, { writer, view, look, deadlineMs, cancelled }) {
  const started = performance.now();
  yield progress(`disarming ${alarmsNamed(alarms)}`);
  let now = view;
  let teller = '';
  let left = alarms;
  while (true) {
    let problem: string | undefined;
    teller = now.leader.id ?? teller;
    for (const type of left)
      for (const { memberId } of now.alarms.filter((alarm) => alarm.type === type))
        await writer(teller)
          .disarm(type, memberId, deadlineMs)
          .catch((error) => {
            problem = errorMessage(error);
          });
    now = await look();
    left = left.filter((type) => isOn(now, type));
    const [first] = left;
    if (first === undefined) break;
    if (cancelled.aborted) throw new EndedByPerson(`the ${first} alarm is still active`);
    if (performance.now() - started > longestMs)
      throw new Error(problem ?? `the ${first} alarm is back${first === 'NOSPACE' ? ': a member is still full' : ''}`);
  }
  const text = `${alarmsNamed(alarms)} ${plural(alarms, 'is', 'are')} disarmed`;
  return { text, seconds: (performance.now() - started) / 1000 };
};

/** It goes with its lease, also when etcdoc is killed in between. */
const key = new TextEncoder().encode('etcdoc/write-test');
const leaseSeconds = 60;

export const tryWrite: RunStep<TryWriteStep> = async function* (_, { writer, view, deadlineMs }) {
  yield progress('writing a key');
  const { grantLease, put, revokeLease } = writer(view.leader.id ?? '');
  const lease = await grantLease(leaseSeconds, deadlineMs);
  try {
    const seconds = await put({ key, value: new Uint8Array(), lease }, deadlineMs);
    return { text: `writes work: a test write took ${formatSeconds(seconds)}`, seconds };
  } finally {
    await revokeLease(lease, deadlineMs);
  }
};
