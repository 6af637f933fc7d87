import { formatDuration } from '../../../util/format.ts';
import { timings } from '../../core/timings.ts';
import type { SettingDifference, SettingsDrift } from '../../sample/next-start.ts';
import type { MemberView } from '../../view/view.ts';
import { type Check, isSubjectDown, listUnmeasured } from '../check.ts';

const needsFiles = "needs etcdoc on the member's host, with access to the etcd process and its manifest or unit";

/** An edit can lack a restart, or lose to another file. Either way, the files do not describe what runs. */
export const settingsDriftCheck: Check = {
  id: 'settings-differ',
  title: 'process differs from its files',
  alertText: 'the member does not run with the settings in its files',
  alertRemedy: 'Run etcdoc check on its host, which shows both values.',
  runbook: 'configuration-risks',
  standingUpTo: 'warning',
  inputs: "the flags, environment and version of each member's process, and its manifest, unit or config file",
  evaluateMember: (member, _, { at }) => {
    const drift = getDrift(member);
    const first = drift?.differences[0];
    if (drift === undefined || first === undefined || canBeRestarting(drift, at)) return undefined;
    const { differences, otherManifest, changedAt } = drift;
    const summary = 'etcd does not run with';
    return {
      severity: 'warning',
      text: `${summary} ${first.configured === undefined ? 'the settings' : formatName(first.name)} from ${first.file}`,
      shorter: [`${summary} the settings in its files`],
      evidence: [
        ...differences.map(describeDifference),
        ...(otherManifest === undefined
          ? []
          : [`${otherManifest} defines the same pod, and the kubelet runs only one`]),
        `the last edit was ${formatDuration((at - changedAt) / 1000)} ago`,
      ],
      remedy: advise(first, otherManifest),
      source: 'the etcd process and its files',
    };
  },
  unmeasured: (facts) =>
    listUnmeasured(facts, (member) => {
      const drift = getDrift(member);
      if (drift === undefined) return needsFiles;
      const text = explainDoubt(drift, facts.at);
      return text && { text, isNotable: true };
    }),
  notApplicable: (members) => (members.some(getDrift) ? undefined : needsFiles),
  isInconclusive: isSubjectDown,
};

const getDrift = ({ sample }: MemberView) => sample.host?.nextStart?.drift;

/** The kubelet can take 20 s to notice an edit, and 30 s to stop a pod. A second manifest is a fault in itself. */
const canBeRestarting = ({ changedAt, otherManifest }: SettingsDrift, at: number): boolean =>
  at - changedAt < (otherManifest === undefined ? timings.settingsGraceSeconds : timings.restartSeconds) * 1000;

function explainDoubt(drift: SettingsDrift, at: number): string | undefined {
  const [first] = drift.differences;
  if (first === undefined)
    return drift.uncompared && `${drift.uncompared} changed after etcd started, so a restart is possibly missing`;
  return canBeRestarting(drift, at) ? `${describeDifference(first)}; a restart is possibly under way` : undefined;
}

const formatName = (name: string): string => (name === 'version' ? 'the version' : `--${name}`);

const describeDifference = ({ name, file, configured = 'unset', running = 'unset' }: SettingDifference): string =>
  `${formatName(name)} is ${configured} in ${file}, but ${running} in the process`;

function advise({ file, overriddenBy }: SettingDifference, otherManifest: string | undefined): string {
  if (overriddenBy !== undefined) return `Change the setting in ${overriddenBy}, which overrides ${file}.`;
  if (otherManifest !== undefined)
    return `While all members are healthy, move ${otherManifest} out of its directory. The kubelet then restarts etcd from ${file}.`;
  const restart = /\/(?:manifests|static-pods)\//.test(file)
    ? 'find out from the log of the kubelet why it has not replaced the pod'
    : `${file.includes('/systemd/') ? 'run systemctl daemon-reload and ' : ''}restart the service, on one member at a time`;
  return `If the change is unintended, undo it: the next start applies it. Otherwise ${restart}.`;
}
