import type { GateResult } from '../core/gate-result.ts';
import type { FaultFact } from './fault-facts.ts';

/**
 * What goes wrong at a start: etcd exits, starts without its data, cannot connect to its peers, does not serve the
 * node's client, is not the member that the cluster lists, or is not started at all. `tls` is an exit over a TLS file,
 * which also fails the new connections of a running etcd.
 */
export const faultEffects = ['exit', 'tls', 'data', 'peers', 'clients', 'identity', 'supervisor'] as const;

/** A reason why etcd would not start from the files of its host, or would not be usable afterward. */
export type StartFault = {
  readonly effect: (typeof faultEffects)[number];
  /** The gate's answer: `no` if the fault is certain, `unknown` if it is likely, and `note` if it is only possible. */
  readonly answer: Exclude<GateResult['answer'], 'yes' | 'wait'>;
  /** It only closes the gate, because it can be deliberate or has an alert of its own. */
  readonly isSilent?: boolean | undefined;
  readonly fact: FaultFact;
  /** Set if the fault comes from these keys of a distribution's config, which etcd gets only at its next start. */
  readonly pending?: { readonly files: readonly string[]; readonly keys: readonly string[] } | undefined;
};

/** What the inspection of the next start has covered. Paths are those of the host. */
export type StartInspection = {
  /** The unit, manifest or config from which etcd starts, if one was found. */
  readonly launchFile?: string | undefined;
  /** All settings of the start were read. A wrapper script, for example, can add its own. */
  readonly isComplete: boolean;
  /** The running etcd serves its clients and follows a leader. */
  readonly isWorking: boolean;
  /** The files of the launch that have changed since the running etcd, or its supervisor, read them. */
  readonly changedFiles: readonly string[];
  /** Other files that define etcd's static pod. */
  readonly strayManifests?: readonly string[] | undefined;
  /** The unit that starts etcd. `startsAtBoot` is undefined if systemd did not respond. */
  readonly unit?: { readonly name: string; readonly startsAtBoot?: boolean | undefined } | undefined;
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

/** Why the kubelet cannot start etcd's pod, as it logged at `at` (wall ms) to `logFile`, or else to the journal. */
export type PodError = { readonly text: string; readonly at: number; readonly logFile?: string | undefined };

const stateTexts: Readonly<Record<SupervisorSample['state'], string>> = {
  running: 'is running',
  starting: 'has not finished starting',
  stopped: 'is not running',
  failing: 'keeps exiting',
  unknown: 'is in an unknown state',
};

export const describeSupervisor = ({ unit, state, isEtcd }: SupervisorSample): string =>
  `${isEtcd ? `${unit}.service` : unit.replace(/^kubelet$/, 'the kubelet')} ${stateTexts[state]}`;
