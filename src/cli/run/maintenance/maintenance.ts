import type { Command } from 'commander';
import { planDisarm } from '../../../model/actions/disarm.ts';
import { planDrainReady, planRelease, planWaitForRestart } from '../../../model/actions/drain-ready.ts';
import { reportNoResponse } from '../../../model/actions/preconditions.ts';
import { planRescue } from '../../../model/actions/rescue.ts';
import { planCompaction, planMoveLeader, planSnapshot } from '../../../model/actions/single-step.ts';
import type { ActionId } from '../../../model/core/option-values.ts';
import type { KnownAlarm } from '../../../model/sample/alarms.ts';
import { selectMembersByName } from '../../../model/view/members/members.ts';
import type { ClusterView, MemberView } from '../../../model/view/view.ts';
import { assertCanCreateFile } from '../../../system/atomic-file.ts';
import { describeWriteError, UsageError } from '../../../text/errors.ts';
import type { MakePlan } from '../../../tools/actions/run-action.ts';
import type { Config } from '../../options/parse-config.ts';
import { createConnector, readConnection } from '../../options/read-connection.ts';
import { readIgnoredReasons } from '../../options/read-settings.ts';
import type { ActionFlags } from '../../options/shared-flags.ts';
import { writeData } from '../../process/standard-output.ts';
import { runActionCommand } from './action-command.ts';

/** `to` is a name or id, and defaults to the healthiest follower. */
export const runMoveLeader = (to: string | undefined, flags: ActionFlags): Promise<number> =>
  connectAndRun('move-leader', flags, (view) =>
    planMoveLeader(view, to === undefined ? undefined : resolveMember(view, to)),
  );

export type DrainReadyFlags = ActionFlags & {
  readonly wait?: boolean | undefined;
  readonly release?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  readonly ignore?: string | undefined;
  readonly timeout: number;
  /** Milliseconds since the epoch. */
  readonly since?: number | undefined;
};

/** Prepares a member to be taken down, or waits for it to return. */
export function runDrainReady(name: string, flags: DrainReadyFlags, command: Command): Promise<number> {
  const { wait = false, timeout, since } = flags;
  if (since !== undefined && !wait) throw new UsageError('--since', 'it applies only with --wait', 'add --wait');
  const makePlan: MakePlanWithConfig = (view, _disk, _clusterFlags, config) => {
    const ignoredReasons = readIgnoredReasons(flags, process.env, config);
    const member = resolveMember(view, name);
    if (member === undefined) return reportNoResponse(view);
    if (flags.release === true) return planRelease(member);
    if (wait)
      return planWaitForRestart(view, member, timeout, since, command.getOptionValueSource('timeout') !== 'default');
    return planDrainReady({ ...view, ignoredReasons }, member, timeout, flags.yes === true);
  };
  return connectAndRun('drain-ready', flags, makePlan, { isBrief: flags.verbose !== true });
}

export type SnapshotFlags = ActionFlags & { readonly replace?: boolean | undefined };

/** Writes to `file`, or to stdout for `-`. Checks the destination before contacting etcd. */
export async function runSnapshot(file: string, flags: SnapshotFlags): Promise<number> {
  const { replace = false } = flags;
  if (file !== '-') {
    await assertCanCreateFile(file, { replace }).catch((error: NodeJS.ErrnoException) => {
      const remedy = error.code === 'EEXIST' ? 'choose another path, or add --replace' : undefined;
      throw new UsageError(`cannot write ${file}`, describeWriteError(error), remedy);
    });
    return connectAndRun('snapshot', flags, (view) => planSnapshot(view, file, replace));
  }
  if (process.stdout.isTTY)
    throw new UsageError(
      'snapshot -',
      'standard output is a terminal',
      'pass a file, or pipe it: etcdoc snapshot - | gzip > backup.db.gz',
    );
  return connectAndRun('snapshot', flags, (view) => planSnapshot(view, undefined, replace), {
    options: { output: writeData },
    isStdoutData: true,
  });
}

export type RescueFlags = ActionFlags & { readonly without?: readonly string[] | undefined };

export const runRescueNospace = (flags: RescueFlags): Promise<number> =>
  connectAndRun('rescue', flags, (view, disk, clusterFlags) =>
    planRescue(view, disk, {
      without: flags.without?.flatMap((name) => resolveMember(view, name) ?? []),
      flags: clusterFlags,
    }),
  );

/** Finds a member by name or id. Returns undefined if the cluster is unreachable, so that no names are known. */
function resolveMember({ members, clusterId }: ClusterView, name: string): MemberView | undefined {
  const getNames = ({ label, id, sample }: MemberView) => ({ label, id, node: sample.node?.name });
  const [found, ...others] = selectMembersByName(members, name, getNames);
  if (clusterId === undefined || (found !== undefined && others.length === 0)) return found;
  const problem = found === undefined ? `unknown member ${name}` : `${name} matches several members`;
  const choices = members.map(({ label, id }) => (found === undefined ? label : id));
  throw new UsageError(problem, `use one of ${choices.join(', ')}`);
}

export const runCompact = (revision: bigint | undefined, flags: ActionFlags): Promise<number> =>
  connectAndRun('compact', flags, (view) => planCompaction(view, revision));

export const runDisarm = (alarms: readonly KnownAlarm[], flags: ActionFlags): Promise<number> =>
  connectAndRun('disarm', flags, (view) => planDisarm(view, alarms.length === 0 ? undefined : alarms));

type MakePlanWithConfig = (
  ...args: [...Parameters<MakePlan>, clusterFlags: string, config: Config | undefined]
) => ReturnType<MakePlan>;

async function connectAndRun(
  action: ActionId,
  flags: ActionFlags,
  makePlan: MakePlanWithConfig,
  overrides: Pick<Parameters<typeof runActionCommand>[1], 'options' | 'isStdoutData' | 'isBrief'> = {},
): Promise<number> {
  const { plan, config } = await readConnection(flags, { isMaintenance: true });
  const connection = await createConnector(plan)();
  const { envFlags = '' } = plan.connection;
  return runActionCommand(flags, {
    action,
    connection,
    makePlan: (view, disk) => makePlan(view, disk, envFlags, config),
    ...overrides,
  });
}
