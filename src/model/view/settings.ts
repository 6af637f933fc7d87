import { type DisruptiveStep, disruptive } from '../core/step.ts';
import type { MemberView } from './view.ts';

type Setting = { readonly value: string; readonly pendingIn?: string | undefined };

/** A flag of a member, if it is known. An edit of its files counts before the restart that applies it. */
function findSetting({ sample, readings }: MemberView, name: string): Setting | undefined {
  const edit = sample.host?.nextStart?.drift?.differences.find((one) => one.name === name && !one.overriddenBy);
  if (edit !== undefined) return { value: edit.configured ?? '', pendingIn: edit.file };
  if (name === 'quota-backend-bytes' && readings.quotaBytes.value) return { value: `${readings.quotaBytes.value}` };
  const flag = sample.flags?.tuning?.find((text) => text.startsWith(`${name}=`));
  return flag === undefined ? undefined : { value: flag.slice(name.length + 1) };
}

export type SettingGoal = { readonly name: string; readonly isMet: (value: string) => boolean };

/**
 * Advises a setting only for the members that are not known to have it. `advise` builds that step. A member that has it
 * only in its files needs a restart instead.
 */
export function adviseSetting<T>(
  members: readonly MemberView[],
  { name, isMet }: SettingGoal,
  advise: (lacking: readonly MemberView[]) => T,
): readonly (T | DisruptiveStep<string>)[] {
  const done = members.flatMap((member) => {
    const setting = findSetting(member, name);
    return setting !== undefined && isMet(setting.value) ? { member, ...setting } : [];
  });
  const lacking = members.filter((member) => !done.some((entry) => entry.member === member));
  const restarts = done.flatMap(({ member, value, pendingIn }) =>
    pendingIn
      ? disruptive(
          `While all voters are up, restart etcd on ${member.label} to apply --${name}=${value} from ${pendingIn}`,
        )
      : [],
  );
  return lacking.length === 0 ? restarts : [...restarts, advise(lacking)];
}

export const toQuotaGoal = (bytes: number): SettingGoal => ({
  name: 'quota-backend-bytes',
  isMet: (value) => Number(value) < 0 || (bytes > 0 && Number(value) >= bytes),
});

/** etcd recommends ten times the RTT. If the RTT is unknown, no value is known to be enough. */
export function toElectionGoal(members: readonly MemberView[]): SettingGoal {
  const rtts = members.flatMap(({ readings }) => readings.peerRttP99.value ?? []);
  return { name: 'election-timeout', isMet: (value) => rtts.length > 0 && Number(value) >= 10_000 * Math.max(...rtts) };
}

export function adviseAutoCompaction(members: readonly MemberView[]): string {
  const goal = { name: 'auto-compaction-retention', isMet: (value: string) => /[1-9]/.test(value) };
  const advice =
    'Start etcd with --auto-compaction-mode=periodic --auto-compaction-retention=1h. On Kubernetes, check --etcd-compaction-interval of kube-apiserver instead';
  const waiting =
    'Wait for the next automatic compaction, or shorten --auto-compaction-retention if the database fills first';
  const steps = adviseSetting(members, goal, () => disruptive(advice));
  return steps.map((step) => step.disruptive).join('. ') || waiting;
}
