import type { Level } from '../../model/core/severity.ts';
import type { StatusSample } from '../../model/sample/sample.ts';
import { formatStatusError } from '../../model/view/alarms.ts';
import type { MemberView } from '../../model/view/view.ts';
import { formatSeconds, plural } from '../../util/format.ts';
import type { Conclusion, Diagnostic, DiagnosticContext } from './diagnostic.ts';
import {
  addUncalledMembers,
  type CallResult,
  callEachMember,
  joinResultLabels,
  listMembersToCall,
  type MemberResult,
  tryCall,
} from './member-calls.ts';

type MemberHealth = {
  readonly status: CallResult<StatusSample>;
  readonly serializable: CallResult<number>;
  /** Undefined for learners, which reject linearizable reads. */
  readonly linearizable: CallResult<number> | undefined;
  /** From Status, or from the alarm list if Status is denied. Undefined if neither call succeeded. */
  readonly errors: readonly string[] | undefined;
};

type MemberHealthData = {
  readonly member: string;
  readonly name: string;
  readonly statusSeconds: number | null;
  readonly serializableSeconds: number | null;
  readonly linearizableSeconds: number | null;
  /** The alarms and errors that the member reports. */
  readonly errors: readonly string[];
  /** The errors of the calls that failed. */
  readonly failures: readonly string[];
};

type HealthData = readonly MemberHealthData[];

export const healthDiagnostic: Diagnostic<HealthData> = {
  id: 'health',
  title: 'Member health',
  summary: 'test that each member responds and serves reads',
  effect: 'read',
  needs: 'members',
  help: 'Sends each member a Status call, a serializable read and a linearizable read (one round of heartbeats each). No key is read. If Status is denied, it requests the alarm list (one raft entry each).',
  examples: [['Test every member', 'etcdoc diagnose health']],
  async *run(context) {
    const started = listMembersToCall(context.view);
    const results = yield* callEachMember(started, context, (member) => probeMember(member, context));
    return results && addUncalledMembers(conclude(results, context), context.view);
  },
};

async function probeMember(member: MemberView, context: DiagnosticContext): Promise<MemberHealth> {
  const { client, deadlineMs, signal } = context;
  const read = (consistency: 'serializable' | 'linearizable') =>
    tryCall(context, async () => (await client(member.id).read(consistency, deadlineMs, signal)).seconds);
  const [status, serializable, linearizable] = await Promise.all([
    tryCall(context, async () => (await client(member.id).status(deadlineMs, signal)).status),
    read('serializable'),
    member.role === 'learner' ? undefined : read('linearizable'),
  ]);
  const alarms = status.isDenied
    ? await tryCall(context, () => client(member.id).alarmList(deadlineMs, signal))
    : undefined;
  return { status, serializable, linearizable, errors: status.value?.errors ?? alarms?.value };
}

function conclude(results: readonly MemberResult<MemberHealth>[], { view }: DiagnosticContext): Conclusion<HealthData> {
  const unstarted = view.members.filter((member) => member.role === 'unstarted');
  const withProblems = results.filter(({ value }) => listProblems(value).length > 0);
  const rejecting = withProblems.filter(({ value }) => hasOnlyAuthErrors(value));
  const unhealthy = withProblems.filter((result) => !rejecting.includes(result));
  const reached = results.filter(({ value }) => value.errors !== undefined || value.serializable.value !== undefined);
  return {
    level: decideVerdict(reached.length, unhealthy.length, rejecting.length, unstarted.length),
    headline: summarize(
      results,
      view.members.length + (view.unpolled?.length ?? 0) - unstarted.length,
      reached.length,
      unhealthy,
      rejecting,
      unstarted.length,
    ),
    table: {
      columns: ['MEMBER', 'STATUS', 'LOCAL READ', 'LEADER READ', 'ERRORS'],
      rows: results.map(({ member, value }) => [
        member.label,
        value.status.value ? formatSeconds(value.status.value.rttSeconds) : 'failed',
        formatLatency(value.serializable),
        value.linearizable === undefined ? '-' : formatLatency(value.linearizable),
        value.errors?.map((text) => formatStatusError(text, view.members)).join('; ') || '-',
      ]),
    },
    steps: [
      ...withProblems.flatMap(({ member, value }) =>
        listProblems(value, view.members).map((text) => `${member.label}: ${text}`),
      ),
      rejecting.some(({ value }) => value.status.isDenied && value.errors !== undefined) && 'The alarm list is empty.',
      ...results
        .filter(({ value }) => !value.linearizable)
        .map(({ member }) => `${member.label} is a learner and serves only serializable reads.`),
      ...unstarted.map((member) => `${member.label} was added but never started.`),
    ],
    data: results.map(({ member, value }) => toMemberData(member, value)),
  };
}

const formatLatency = ({ value }: CallResult<number>) => (value === undefined ? 'failed' : formatSeconds(value));

function listProblems(health: MemberHealth, members: readonly MemberView[] = []): string[] {
  const { status, serializable, linearizable, errors = [] } = health;
  const reported = errors.map((text) => `reports ${formatStatusError(text, members)}`);
  if (status.error !== undefined && serializable.error !== undefined)
    return [`${status.isDenied ? 'access denied' : 'no response'}: ${status.error}`, ...reported];
  return [
    status.error === undefined ? undefined : `Status failed: ${status.error}`,
    serializable.error === undefined ? undefined : `serializable read failed: ${serializable.error}`,
    linearizable?.error === undefined ? undefined : `linearizable read failed: ${linearizable.error}`,
    ...reported,
  ].filter((text) => text !== undefined);
}

/** Rejected credentials say nothing about the health of a member. */
function hasOnlyAuthErrors({ status, serializable, linearizable, errors }: MemberHealth): boolean {
  const failed = [status, serializable, linearizable].filter((call) => call?.error !== undefined);
  return failed.length > 0 && failed.every((call) => call?.isDenied === true) && !errors?.length;
}

function decideVerdict(reached: number, unhealthy: number, rejecting: number, unstarted: number): Level {
  if (unhealthy > 0) return reached === 0 ? 'unknown' : 'critical';
  if (reached === 0 || rejecting > 0) return 'unknown';
  return unstarted > 0 ? 'warning' : 'ok';
}

function summarize(
  results: readonly MemberResult<MemberHealth>[],
  total: number,
  reached: number,
  unhealthy: readonly MemberResult<MemberHealth>[],
  rejecting: readonly MemberResult<MemberHealth>[],
  unstarted: number,
): string {
  if (total === 0) return 'no member is known';
  if (unhealthy.length > 0)
    return reached === 0 ? 'all members are unreachable' : `${joinResultLabels(unhealthy)}: not healthy`;
  if (rejecting.length > 0) return `${joinResultLabels(rejecting)}: health unknown, access denied`;
  const others = unstarted > 0 ? `; ${unstarted} never started` : '';
  const all = total === 1 ? 'the only member serves' : `all ${total} members serve`;
  const subject = results.length < total ? `${joinResultLabels(results)} ${plural(results, 'serves', 'serve')}` : all;
  return `${subject} serializable and linearizable reads${others}`;
}

function toMemberData(
  member: MemberView,
  { status, serializable, linearizable, errors = [] }: MemberHealth,
): MemberHealthData {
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
