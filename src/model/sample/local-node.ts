import type { Inferred } from './schema/inferred.ts';
import type {
  podErrorSchema,
  startFaultSchema,
  startInspectionSchema,
  supervisorSampleSchema,
} from './schema/local-node.ts';

/** A reason why etcd would not start from the files of its host, or would not be usable afterward. */
export type StartFault = Inferred<typeof startFaultSchema>;

/** What the inspection of the next start has covered. Paths are those of the host. */
export type StartInspection = Inferred<typeof startInspectionSchema>;

/** The systemd unit that starts etcd. */
export type SupervisorSample = Inferred<typeof supervisorSampleSchema>;

/** Why the kubelet cannot start etcd's pod, as it logged at `at` (wall ms) to `logFile`, or else to the journal. */
export type PodError = Inferred<typeof podErrorSchema>;

const stateTexts: Readonly<Record<SupervisorSample['state'], string>> = {
  running: 'is running',
  starting: 'has not finished starting',
  stopped: 'is not running',
  failing: 'keeps exiting',
  unknown: 'is in an unknown state',
};

export const describeSupervisor = ({ unit, state, isEtcd }: SupervisorSample): string =>
  `${isEtcd ? `${unit}.service` : unit.replace(/^kubelet$/, 'the kubelet')} ${stateTexts[state]}`;
