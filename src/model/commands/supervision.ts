import { joinLabels } from '../../util/format.ts';
import { type DisruptiveStep, disruptive, onHost, type Step } from '../core/step.ts';
import type { DistributionProfile } from './distribution-profile.ts';
import type { CommandTarget } from './endpoint.ts';
import type { ConnectionSettings } from './etcdctl.ts';

type StartRequest = {
  /** Where etcd has to run, such as "cp-1 or cp-2". */
  readonly hosts: string;
  /** Such as "to restore quorum". */
  readonly goal?: string | undefined;
  /** Whether etcd exited so recently that its supervisor can still be about to restart it. */
  readonly isRecent?: boolean | undefined;
};

/** The advice that depends on who runs etcd. */
export type SupervisionSteps = {
  /** How to get a stopped etcd running again with its data. */
  readonly startEtcd: (request: StartRequest) => Step;
  /** Shows whether the program that restarts etcd is able to. Undefined if `processStatus` shows that. */
  readonly supervisorStatus: (target: CommandTarget) => Step | undefined;
  /** `condition` is a phrase such as "only once the host is healthy". */
  readonly restartEtcd: (target: CommandTarget, condition: string) => DisruptiveStep;
  /** Restarts a distribution that generates etcd's settings at its start. Undefined for the others. */
  readonly applySettings: (target: CommandTarget) => Step | undefined;
  /** Appends where to set a flag, if the distribution generates etcd's config. */
  readonly locateFlags: (advice: string, key?: 'etcd-arg' | 'kube-apiserver-arg') => string;
  /** Sets the quota and restarts etcd. `goal` starts the sentence: "Raise the quota to 4.0G". */
  readonly setQuota: (goal: string, members: readonly { readonly label: string }[], bytes: number) => Step;
  /** Searches the distribution's config. Undefined if etcd has its flags on the command line instead. */
  readonly findSetting: (where: string, pattern: string, remark: string) => Step | undefined;
  /** The distribution's config file that holds those flags. */
  readonly configFile: string | undefined;
  /** Where the user sets etcd's flags, if the distribution generates its settings. */
  readonly flagsLocation: string | undefined;
};

export const createSupervisionSteps = (
  {
    name,
    configFile,
    flagsLocation,
    manifest,
    startingUnit,
    quotaSetting,
    supervisor,
    wrapCommand,
  }: DistributionProfile,
  connection: ConnectionSettings,
): SupervisionSteps => ({
  startEtcd: ({ hosts, goal, isRecent }) => {
    if (supervisor === undefined) return `Start etcd on ${hosts} ${goal ?? 'with its existing data directory'}`;
    if ('start' in supervisor) return onHost(`on ${hosts}`, supervisor.start, goal);
    if (isRecent) return `Wait for ${supervisor.program} to restart etcd on ${hosts}`;
    return `Find out why ${supervisor.program} does not restart etcd on ${hosts}${goal ? `, ${goal}` : ''}`;
  },
  supervisorStatus: (target) =>
    supervisor && 'program' in supervisor && supervisor.statusCommand
      ? onHost(target, supervisor.statusCommand, `${supervisor.program} must be running and have the etcd manifest`)
      : undefined,
  restartEtcd: (target, condition) => {
    if (supervisor === undefined) return disruptive(`Restart etcd on ${target.label} ${condition}`);
    if (supervisor.restart === undefined) return disruptive(`Reboot ${target.label} ${condition}`);
    const command = typeof supervisor.restart === 'string' ? supervisor.restart : supervisor.restart(connection);
    const step = wrapCommand?.(target, command) ?? onHost(target, command);
    return disruptive({ ...step, remark: `restarts etcd; ${condition}` });
  },
  applySettings: (target) =>
    flagsLocation &&
    onHost(
      target,
      `systemctl restart ${startingUnit} --no-block`,
      `after the fix; until then, ${name} keeps the old settings`,
    ),
  locateFlags: (advice, key = 'etcd-arg') =>
    configFile === undefined ? advice : `${advice}. ${name} reads flags from ${key} in ${configFile} when it restarts`,
  setQuota: (goal, members, bytes) => {
    const turns = members.length > 1 ? ', one at a time (etcdoc check shows when each is back)' : '';
    const where = `${goal} on ${joinLabels(members)}${turns}`;
    const flag = `quota-backend-bytes=${bytes}`;
    if (manifest !== undefined) {
      // etcd does not start with both the flag and the variable, so the variable gets another name.
      const unset = "-e '/--quota-backend-bytes=/d' -e 's/ETCD_QUOTA_/UNUSED_QUOTA_/'";
      const edits = String.raw`${unset} -e 's/^\( *- \)etcd$/&\n\1--${flag}/'`;
      return onHost(where, `sed -i ${edits} ${manifest}`, 'restarts etcd; kubeadm upgrade undoes it');
    }
    if (configFile !== undefined) {
      const dropIn = `mkdir -p ${configFile}.d && echo 'etcd-arg+: [${flag}]' > ${configFile}.d/99-etcd-quota.yaml`;
      return onHost(where, `${dropIn} && systemctl restart ${startingUnit} --no-block`, 'restarts etcd');
    }
    return `${where}: ${quotaSetting?.(bytes) ?? `restart etcd with --${flag}`}`;
  },
  // The wildcard includes the drop-in directory.
  findSetting: (where, pattern, remark) =>
    configFile === undefined ? undefined : onHost(where, `grep -rE '${pattern}' ${configFile}* | sort`, remark),
  configFile,
  flagsLocation,
});
