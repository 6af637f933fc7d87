/**
 * What goes wrong at a start: etcd exits, starts without its data, cannot connect to its peers, does not serve the
 * node's client, is not the member that the cluster lists, or is not started at all. `tls` is an exit over a TLS file,
 * which also fails the new connections of a running etcd.
 */
export const faultEffects = ['exit', 'tls', 'data', 'peers', 'clients', 'identity', 'supervisor'] as const;

/** A `possible` fault can be repaired by the distribution at its start. A `caveat` is only something unverified. */
export const faultDoubts = ['possible', 'caveat'] as const;

/** A reason why etcd would not start from the files of its host, or would not be usable afterward. */
export type StartFault = {
  readonly effect: (typeof faultEffects)[number];
  readonly doubt?: (typeof faultDoubts)[number] | undefined;
  /** It only closes the gate, because it can be deliberate or has an alert of its own. */
  readonly isSilent?: boolean | undefined;
  /** A clause that names the file or the setting. */
  readonly text: string;
  readonly remedy: string;
};

export const supervisorStates = ['running', 'starting', 'stopped', 'failing', 'unknown'] as const;

/** The systemd unit that starts etcd. */
export type SupervisorSample = {
  readonly unit: string;
  readonly state: (typeof supervisorStates)[number];
  /** The unit runs nothing but etcd, so its journal is etcd's log. */
  readonly isEtcd?: boolean | undefined;
  readonly lastError?: string | undefined;
};

const stateTexts: Readonly<Record<SupervisorSample['state'], string>> = {
  running: 'is running',
  starting: 'has not finished starting',
  stopped: 'is not running',
  failing: 'keeps exiting',
  unknown: 'is in an unknown state',
};

export const describeSupervisor = ({ unit, state, isEtcd }: SupervisorSample): string =>
  `${isEtcd ? `${unit}.service` : unit.replace(/^kubelet$/, 'the kubelet')} ${stateTexts[state]}`;

/** The faults with one of these effects, without those that are only for the gate. */
export const listFaults = (
  node: { readonly faults?: readonly StartFault[] | undefined } | undefined,
  ...effects: StartFault['effect'][]
): readonly StartFault[] =>
  node?.faults?.filter(({ effect, doubt, isSilent }) => doubt !== 'caveat' && !isSilent && effects.includes(effect)) ??
  [];

/** Drops the directories of files, so that the text fits a headline. */
export const abbreviatePaths = (text: string): string => text.replace(/(?<=^|\s)\/\S*\/(?=[\w-]+\.\w)/g, '');

/** Drops the advice on etcdoc's options from an error about the node's own files or client. */
export const omitOptionAdvice = (text: string): string => text.replace(/: (?:pass|use|is) .*/, '');
