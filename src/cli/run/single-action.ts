import type { MakePlan } from '../../actions/prepare-action.ts';
import { planDisarm } from '../../model/actions/disarm.ts';
import { planBack, planDrainReady, planRelease } from '../../model/actions/drain-ready.ts';
import { nobodyTells } from '../../model/actions/members.ts';
import { planRescue } from '../../model/actions/rescue.ts';
import { planCompaction, planMoveLeader, planSnapshot } from '../../model/actions/single.ts';
import type { ActionId } from '../../model/basics/action-id.ts';
import type { KnownAlarm } from '../../model/sample/alarms.ts';
import { membersNamed } from '../../model/view/member-order.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { refuseUnwritable } from '../../system/whole-file.ts';
import { UsageError, writeErrorText } from '../../text/errors.ts';
import type { ActionFlags } from '../options/connection-flags.ts';
import { connectionOf, readConnection } from '../options/read-connection.ts';
import { writeData } from '../process/standard-output.ts';
import { act } from './act.ts';

/** Moves the leadership to the member with this name or id, or to the fittest voter. */
export const moveLeader = (to: string | undefined, flags: ActionFlags): Promise<number> =>
  single('move-leader', flags, (view) => planMoveLeader(view, to === undefined ? undefined : memberIn(view, to)));

export type DrainReadyFlags = ActionFlags & {
  readonly wait?: boolean | undefined;
  readonly release?: boolean | undefined;
  readonly timeout: number;
  /** Wall ms. */
  readonly since?: number | undefined;
};

/** Prepares a member to be taken down, or waits for one that was. */
export function drainReady(name: string, flags: DrainReadyFlags): Promise<number> {
  const { wait = false, timeout, since } = flags;
  if (since !== undefined && !wait) throw new UsageError('--since', 'it applies only with --wait', 'add --wait');
  return single('drain-ready', flags, (view) => {
    const member = memberIn(view, name);
    if (member === undefined) return nobodyTells(view);
    if (flags.release === true) return planRelease(member);
    return wait ? planBack(member, timeout, since ?? view.at) : planDrainReady(view, member, timeout);
  });
}

export type SnapshotFlags = ActionFlags & { readonly replace?: boolean | undefined };

/** Writes a snapshot to a file, or to standard output for `-`. What can be seen to be wrong with either is said before etcd is asked. */
export async function snapshot(file: string, flags: SnapshotFlags): Promise<number> {
  const { replace = false } = flags;
  if (file !== '-') {
    await refuseUnwritable(file, { replace }).catch((error: NodeJS.ErrnoException) => {
      const remedy = error.code === 'EEXIST' ? 'choose another path, or add --replace' : undefined;
      throw new UsageError(`cannot write ${file}`, writeErrorText(error), remedy);
    });
    return single('snapshot', flags, (view) => planSnapshot(view, file, replace));
  }
  if (process.stdout.isTTY)
    throw new UsageError(
      'snapshot -',
      'standard output is a terminal',
      'pass a file, or pipe it: etcdoc snapshot - | gzip > backup.db.gz',
    );
  return single('snapshot', flags, (view) => planSnapshot(view, undefined, replace), {
    options: { output: writeData },
    outputIsData: true,
  });
}

/** ★ What there is a way out of. */
export const rescues = { nospace: planRescue } as const;

export type RescueFlags = ActionFlags & { readonly without?: readonly string[] | undefined };

export const rescue = (from: keyof typeof rescues, flags: RescueFlags): Promise<number> =>
  single('rescue', flags, (view, disk, sameCluster) =>
    rescues[from](view, disk, {
      without: flags.without?.flatMap((name) => memberIn(view, name) ?? []),
      command: `etcdoc rescue ${from} ${sameCluster}`.trimEnd(),
    }),
  );

/** The member with this name or id; undefined while nobody answers, because nothing is known of names then. */
function memberIn({ members }: ClusterView, name: string): MemberView | undefined {
  const [found, ...others] = membersNamed(members, name, ({ label, id, sample }) => ({
    label,
    id,
    node: sample.node?.name,
  }));
  if (members.length === 0 || (found !== undefined && others.length === 0)) return found;
  const problem = found === undefined ? `unknown member ${name}` : `${name} matches several members`;
  throw new UsageError(
    problem,
    `use one of ${members.map((one) => (found === undefined ? one.label : one.id)).join(', ')}`,
  );
}

export const compact = (revision: bigint | undefined, flags: ActionFlags): Promise<number> =>
  single('compact', flags, (view) => planCompaction(view, revision));

export const disarm = (alarms: readonly KnownAlarm[], flags: ActionFlags): Promise<number> =>
  single('disarm', flags, (view) => planDisarm(view, alarms.length === 0 ? undefined : alarms));

async function single(
  action: ActionId,
  flags: ActionFlags,
  makePlan: (...given: [...Parameters<MakePlan>, sameCluster: string]) => ReturnType<MakePlan>,
  more: Pick<Parameters<typeof act>[1], 'options' | 'outputIsData'> = {},
): Promise<number> {
  const { plan } = await readConnection(flags);
  const connection = await connectionOf(plan)();
  const { envFlags = '' } = plan.reach;
  return act(flags, {
    action,
    connection,
    makePlan: (view, disk) => makePlan(view, disk, envFlags),
    withoutTerminal: 'wants --yes',
    ...more,
  });
}
