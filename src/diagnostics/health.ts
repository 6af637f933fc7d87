import { formatSeconds } from '../model/basics/format.ts';
import type { Level } from '../model/basics/severity.ts';
import type { StatusSample } from '../model/sample/sample.ts';
import { alarmWords } from '../model/view/alarms.ts';
import type { MemberView } from '../model/view/view.ts';
import type { Conclusion, Diagnostic, DiagnosticContext } from './diagnostic.ts';
import { type Asked, ask, eachMember, type MemberAnswer } from './each-member.ts';

type Health = {
  readonly status: Asked<StatusSample>;
  readonly serializable: Asked<number>;
  /** Undefined for learners, which refuse such reads. */
  readonly linearizable: Asked<number> | undefined;
  /** Those of Status, or the alarm list where Status is refused; undefined when neither was told. */
  readonly errors: readonly string[] | undefined;
};

/** Asks each member for its status, a read from its own data and a read through the leader. */
export const health: Diagnostic = {
  id: 'health',
  title: 'Member health',
  effect: 'read',
  needs: 'members',
  help: 'Sends each member a Status call, a serializable read and a linearizable read (one round of heartbeats each). No key is read. If Status is denied, it requests the alarm list (one raft entry each).',
  async *run(context) {
    const started = context.view.members.filter((member) => member.role !== 'unstarted');
    const answers = yield* eachMember(started, context, (member) => examine(member, context));
    return answers && conclude(answers, context);
  },
};

async function examine(member: MemberView, context: DiagnosticContext): Promise<Health> {
  const { client, deadlineMs, signal } = context;
  const read = (how: 'serializable' | 'linearizable') =>
    ask(context, async () => (await client(member.id).read(how, deadlineMs, signal)).seconds);
  const [status, serializable, linearizable] = await Promise.all([
    ask(context, async () => (await client(member.id).status(deadlineMs, signal)).status),
    read('serializable'),
    member.role === 'learner' ? undefined : read('linearizable'),
  ]);
  const listed = status.refused ? await ask(context, () => client(member.id).alarmList(deadlineMs, signal)) : undefined;
  return { status, serializable, linearizable, errors: status.value?.errors ?? listed?.value };
}

function conclude(answers: readonly MemberAnswer<Health>[], { view }: DiagnosticContext): Conclusion {
  const unstarted = view.members.filter((member) => member.role === 'unstarted');
  const withProblems = answers.filter(({ value }) => problemsOf(value).length > 0);
  const rejecting = withProblems.filter(({ value }) => isOnlyRefused(value));
  const unhealthy = withProblems.filter((answer) => !rejecting.includes(answer));
  const reached = answers.filter(({ value }) => value.errors !== undefined || value.serializable.value !== undefined);
  return {
    verdict: verdictOf(reached.length, unhealthy.length, rejecting.length, unstarted.length),
    summary: summaryOf(answers.length, reached.length, unhealthy, rejecting, unstarted.length),
    table: {
      columns: ['MEMBER', 'STATUS', 'LOCAL READ', 'LEADER READ', 'ERRORS'],
      rows: answers.map(({ member, value }) => [
        member.label,
        value.status.value ? formatSeconds(value.status.value.rttSeconds) : 'failed',
        durationText(value.serializable),
        value.linearizable === undefined ? '-' : durationText(value.linearizable),
        value.errors?.map((text) => alarmWords(text, view.members)).join('; ') || '-',
      ]),
    },
    notes: [
      ...withProblems.flatMap(({ member, value }) =>
        problemsOf(value, view.members).map((text) => `${member.label}: ${text}`),
      ),
      rejecting.some(({ value }) => value.status.refused && value.errors !== undefined) && 'The alarm list is empty.',
      ...answers
        .filter(({ value }) => !value.linearizable)
        .map(({ member }) => `${member.label} is a learner and serves only serializable reads.`),
      ...unstarted.map((member) => `${member.label} was added but never started.`),
    ],
    data: answers.map(({ member, value }) => dataOf(member, value)),
  };
}

const durationText = ({ value }: Asked<number>) => (value === undefined ? 'failed' : formatSeconds(value));

function problemsOf(
  { status, serializable, linearizable, errors = [] }: Health,
  members: readonly MemberView[] = [],
): string[] {
  const reported = errors.map((text) => `reports ${alarmWords(text, members)}`);
  if (status.error !== undefined && serializable.error !== undefined)
    return [`${status.refused ? 'access denied' : 'no response'}: ${status.error}`, ...reported];
  return [
    status.error === undefined ? undefined : `Status failed: ${status.error}`,
    serializable.error === undefined ? undefined : `serializable read failed: ${serializable.error}`,
    linearizable?.error === undefined ? undefined : `linearizable read failed: ${linearizable.error}`,
    ...reported,
  ].filter((text) => text !== undefined);
}

/** Whether every failure is a rejected user or password, which says nothing about the health of the member. */
function isOnlyRefused({ status, serializable, linearizable, errors }: Health): boolean {
  const failed = [status, serializable, linearizable].filter((asked) => asked?.error !== undefined);
  return failed.length > 0 && failed.every((asked) => asked?.refused === true) && !errors?.length;
}

function verdictOf(reached: number, troubled: number, refusing: number, unstarted: number): Level {
  if (troubled > 0) return reached === 0 ? 'unknown' : 'critical';
  if (reached === 0 || refusing > 0) return 'unknown';
  return unstarted > 0 ? 'warning' : 'ok';
}

function summaryOf(
  asked: number,
  reached: number,
  troubled: readonly MemberAnswer<Health>[],
  refusing: readonly MemberAnswer<Health>[],
  unstarted: number,
): string {
  const labels = (answers: readonly MemberAnswer<Health>[]) => answers.map(({ member }) => member.label).join(', ');
  if (asked === 0) return 'no member is known';
  if (troubled.length > 0) return reached === 0 ? 'all members are unreachable' : `${labels(troubled)}: not healthy`;
  if (refusing.length > 0) return `${labels(refusing)}: health unknown, access denied`;
  const others = unstarted > 0 ? `; ${unstarted} never started` : '';
  const who = asked === 1 ? 'the only member serves' : `all ${asked} members serve`;
  return `${who} serializable and linearizable reads${others}`;
}

function dataOf(member: MemberView, { status, serializable, linearizable, errors = [] }: Health) {
  return {
    member: member.id,
    name: member.label,
    statusSeconds: status.value?.rttSeconds ?? null,
    serializableSeconds: serializable.value ?? null,
    linearizableSeconds: linearizable?.value ?? null,
    errors,
    failures: [status.error, serializable.error, linearizable?.error].filter((text) => text !== undefined),
  };
}
