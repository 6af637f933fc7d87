import { type CommandStep, onHost, type Step } from '../basics/step.ts';
import type { CommandPlace } from './endpoint.ts';
import type { ConnectionSettings, EtcdctlCommand, Setting } from './etcdctl.ts';
import type { NewCluster, Rejoin } from './new-cluster.ts';

/** How etcd runs on a distribution, and so how a step is written there. What discovery has read replaces the usual paths. */
export type Distribution = {
  readonly name: string;
  /** Where etcd logs; the first place that has a log counts. */
  readonly logs: readonly LogPlace[];
  /** The static pod manifest in which users edit etcd's flags. */
  readonly manifest?: string | undefined;
  /** Shows that log, where reading the first place is not how it is done. */
  readonly showsLog?: string | undefined;
  /** Where it may be else. */
  readonly logRemark?: string | undefined;
  /** Shows whether etcd runs, on its host. */
  readonly state: string;
  /** Writes the two above for a host without a shell, and how one is opened beside it. */
  readonly onNode?: ((place: CommandPlace, command: string) => CommandStep) | undefined;
  readonly shell?: string | undefined;
  readonly certificates: Step;
  readonly backups?: BackupPlaces | undefined;
  /** Takes a snapshot in the way of the distribution, where it has one. */
  readonly snapshot?: ((place: CommandPlace) => CommandStep) | undefined;
  /** Makes a new cluster of one member and its data, where the distribution has a way of its own. */
  readonly newCluster?: NewCluster | undefined;
  readonly rejoin?: Rejoin | undefined;
  /** Whether the distribution itself adds a member to etcd when its host joins. */
  readonly addsMembers: boolean;
  /** Whether it runs etcd for its own Kubernetes alone, and upgrades it with itself. */
  readonly bringsEtcd?: boolean | undefined;
  /** How kubectl is called on its hosts, where the word alone does not find it. */
  readonly kubectl?: ((found: ConnectionSettings) => string) | undefined;
  /** The subcommand that uncordons a node, if it is not kubectl's. */
  readonly uncordon?: string;
  /** How etcdctl is called in the pod of etcd. */
  readonly etcdctl?:
    | ((asked: readonly Setting[], member: CommandPlace, found: ConnectionSettings) => string)
    | undefined;
  /** Whether etcdctl has to be brought to its hosts. */
  readonly lacksEtcdctl?: boolean | undefined;
  /** What the tool of the distribution does in the place of etcdctl. */
  readonly own?:
    | ((member: CommandPlace, command: EtcdctlCommand, words: readonly string[]) => string | undefined)
    | undefined;
};

/** Where a log is: in files, of which `*` stands for any part of a name, or in the journal of a systemd unit, which may hold more than etcd's. */
export type LogPlace = { readonly files: string } | { readonly unit: string; readonly isShared?: boolean };

/** Where backups are. */
export type BackupPlaces = {
  /** Directories of the host; those in them are searched, too. */
  readonly directories: readonly string[];
  /** The name of a directory beside the data directory of etcd, to which the distribution itself writes. */
  readonly beside?: string | undefined;
  /** Where they are when it is not on this host. */
  readonly elsewhere?: string | undefined;
};

/** Shows the log of etcd on the host of a member, or whether it runs. */
export function hostStep(row: Distribution, what: 'log' | 'state', place: CommandPlace): CommandStep {
  const command = what === 'state' ? row.state : (row.showsLog ?? logCommand(row.logs[0]));
  return row.onNode?.(place, command) ?? onHost(place, command);
}

/** The lines of the log where a remark says what to look for, and where the host has no shell; else what etcdoc finds there. */
export function logStep(row: Distribution, place: CommandPlace, remark: string | undefined): CommandStep {
  const lines = { ...hostStep(row, 'log', place), remark: remark ?? row.logRemark };
  if (remark !== undefined || row.onNode !== undefined) return lines;
  return { ...onHost(place, 'etcdoc diagnose logs', 'shows errors and the last exit reason'), byHand: [lines] };
}

function logCommand(place: LogPlace | undefined): string {
  if (place === undefined) return '';
  if ('files' in place) return `tail -n 200 ${place.files.replace(/\*$/, '')}`;
  return `journalctl -u ${place.unit} --since -10min${place.isShared ? ' | grep -i etcd' : ''}`;
}
