import { type CommandStep, onHost, type Step } from '../core/step.ts';
import type { CommandTarget } from './endpoint.ts';
import type { ConnectionSettings, EtcdctlCommand, EtcdctlFlag } from './etcdctl.ts';

/** How a distribution runs etcd, which determines the suggested commands. Discovered paths override the defaults. */
export type DistributionProfile = {
  readonly name: string;
  /** The first location that has a server log is used. */
  readonly logs: readonly ServerLogLocation[];
  /** The systemd unit that manages etcd and logs separately from it. */
  readonly supervisorUnit?: string | undefined;
  /** The systemd unit that has to run for etcd to be started at boot, if etcd has no unit of its own. */
  readonly startingUnit?: string | undefined;
  /** Undefined if it is unknown how etcd is started. */
  readonly supervisor?: Supervisor | undefined;
  /** The static pod manifest in which users edit etcd's flags. */
  readonly manifest?: string | undefined;
  /** Set if the distribution rewrites etcd's config at each start, from `etcd-arg` in this file. */
  readonly configFile?: string | undefined;
  /** Says where to set the quota, if there is neither a manifest nor a config file. */
  readonly quotaSetting?: ((bytes: number) => string) | undefined;
  /** Overrides the log command that is derived from `logs[0]`. */
  readonly logCommand?: string | undefined;
  /** A hint on where else the log can be. */
  readonly logRemark?: string | undefined;
  /** The command that shows whether etcd is running on its host. */
  readonly statusCommand: string;
  /** For hosts without a shell: wraps the log and status commands. `shellHint` then says how to get a shell. */
  readonly wrapCommand?: ((target: CommandTarget, command: string) => CommandStep) | undefined;
  readonly shellHint?: string | undefined;
  /** Where the user sets etcd's flags, if the distribution generates its settings at each start. */
  readonly flagsLocation?: string | undefined;
  readonly certRenewal: Step;
  readonly backups?: BackupLocations | undefined;
  /** The distribution's own snapshot command. */
  readonly snapshot?: ((target: CommandTarget) => CommandStep) | undefined;
  /** The systemd unit that runs only etcd. */
  readonly unit?: string | undefined;
  /** Selects the steps in `tools/recovery/model/procedures`, or refers to a guide. The default is etcd's own tools. */
  readonly recovery?:
    | 'kubeadm'
    | 'rke2'
    | 'k3s'
    | 'k0s'
    | 'talos'
    | 'openshift'
    | { readonly guide: string }
    | undefined;
  /** Whether the recovery steps have run on a real installation. Otherwise each of them says that it is untested. */
  readonly isRecoveryTested?: boolean | undefined;
  /** Matches the compressed backups that the distribution restores as they are. */
  readonly restorableArchive?: RegExp | undefined;
  /** How the distribution's installer sets up a replacement host. */
  readonly newHostHint?: string | undefined;
  /** Whether the distribution itself adds a member to etcd when its host joins. */
  readonly addsMembers: boolean;
  /** Each member serves clients only on its own host, where an API server must run beside it. */
  readonly hasPrivatePorts?: boolean | undefined;
  /** Whether etcd serves only this distribution's Kubernetes and is upgraded with it. */
  readonly bundlesEtcd?: boolean | undefined;
  /** The kubectl invocation, if plain `kubectl` does not work on the hosts. */
  readonly kubectl?: ((connection: ConnectionSettings) => string) | undefined;
  /** The admin kubeconfig that the distribution writes on each control-plane node. */
  readonly kubeconfig?: string | undefined;
  /** The subcommand that uncordons a node, if it is not kubectl's. */
  readonly uncordon?: string;
  /** The invocation of etcdctl inside the etcd pod. */
  readonly etcdctl?:
    | ((flags: readonly EtcdctlFlag[], member: CommandTarget, connection: ConnectionSettings) => string)
    | undefined;
  /** Whether that invocation needs a running etcd container on the same host. */
  readonly needsLocalPod?: boolean | undefined;
  readonly lacksEtcdctl?: boolean | undefined;
  /** Lists the members without etcdctl, on a member's host. */
  readonly memberListCommand?: string | undefined;
  /** Translates an etcdctl command to the distribution's own tool. */
  readonly nativeCommand?:
    | ((member: CommandTarget, command: EtcdctlCommand, args: readonly string[]) => string | undefined)
    | undefined;
};

/** What starts etcd: a service that the user starts, or a program that restarts etcd on its own. */
export type Supervisor =
  | { readonly start: string; readonly restart: string | ((connection: ConnectionSettings) => string) }
  | {
      readonly program: string;
      /** Shows whether that program is able to start etcd. */
      readonly statusCommand?: string | undefined;
      readonly restart?: string | undefined;
    };

/** A file pattern with `*` wildcards, or the journal of a systemd unit. A shared unit also logs other components. */
export type ServerLogLocation = { readonly files: string } | { readonly unit: string; readonly isShared?: boolean };

export type BackupLocations = {
  /** Searched together with their subdirectories. */
  readonly directories: readonly string[];
  /** The name of the distribution's backup directory, next to etcd's data directory. */
  readonly siblingDirectory?: string | undefined;
  /** Explains where the backups are if they are not on this host. */
  readonly remoteHint?: string | undefined;
};

/** Where the recovery steps keep the manifest of a static pod while it is stopped. */
export const getStoppedManifest = (manifest: string): string => `${manifest.replace('/manifests/', '/')}.stopped`;

export function buildHostStep(profile: DistributionProfile, kind: 'log' | 'state', target: CommandTarget): CommandStep {
  const command = kind === 'state' ? profile.statusCommand : (profile.logCommand ?? buildLogCommand(profile.logs[0]));
  return profile.wrapCommand?.(target, command) ?? onHost(target, command);
}

/** Suggests the raw log if `remark` says what to look for or the host has no shell, and etcdoc's analysis otherwise. */
export function buildLogStep(profile: DistributionProfile, target: CommandTarget, remark?: string): CommandStep {
  const rawLogStep = { ...buildHostStep(profile, 'log', target), remark: remark ?? profile.logRemark };
  if (remark !== undefined || profile.wrapCommand !== undefined) return rawLogStep;
  return { ...onHost(target, 'etcdoc diagnose logs', 'shows errors and the last exit reason'), byHand: [rawLogStep] };
}

function buildLogCommand(location: ServerLogLocation | undefined): string {
  if (location === undefined) return '';
  if ('files' in location) return `tail -n 200 ${location.files.replace(/\*$/, '')}`;
  return `journalctl -u ${location.unit} --since -10min${location.isShared ? ' | grep -i etcd' : ''}`;
}
