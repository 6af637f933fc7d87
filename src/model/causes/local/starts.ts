import { formatDuration } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { findNodeMember, hasLastingProcess } from '../../checks/host/local-node.ts';
import { showKubeletLog } from '../../commands/exit-advice.ts';
import { describeFault, listFaults } from '../../commands/fault-advice.ts';
import { findLoggedAdvice } from '../../commands/log-advice.ts';
import { onHost } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { describeSupervisor, type PodError, type SupervisorSample } from '../../sample/local-node.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';
import { type LocalEvidence, listLocalErrors, toLocalHost } from './local-evidence.ts';

/** If etcd does not run, the reason can be in what starts it, or in the files that it would start from. */
export function listMissingStarts(context: CauseContext): readonly LocalEvidence[] {
  const { moment, view, commands } = context;
  const { localNode, diagnostics } = moment.sample;
  const member = findNodeMember(moment, view);
  const isClosed = listLocalErrors(context, member).some((error) => error?.code === 'port-closed');
  if (!isClosed || hasLastingProcess(moment) || (!member && view.clusterId !== undefined)) return [];
  const faults = listFaults(localNode, 'exit', 'tls', 'data').map(({ text, brief, remedy }) => ({
    member,
    reason: { state: 'is down', text: brief },
    facts: [text],
    steps: [remedy, commands.logs(toLocalHost(member))],
  }));
  const { supervisor, podError } = localNode ?? {};
  const unit = supervisor && explainUnit(context, member, supervisor);
  // etcd has run since an error that is older than its last exit.
  const isPodFailing = podError && (diagnostics?.exits ?? []).every(({ at }) => at < podError.at);
  return [unit ?? [], isPodFailing ? explainPod(member, podError) : [], faults.slice(0, 2)].flat();
}

function explainPod(member: MemberView | undefined, { text, logFile }: PodError): LocalEvidence {
  return {
    member,
    reason: { state: 'is down', text: `the kubelet cannot start its pod: ${text.split(': ')[0]}` },
    facts: [`the kubelet logs: ${text}`],
    steps: [
      'Fix that error. The kubelet then starts the pod by itself',
      onHost(
        toLocalHost(member),
        `${showKubeletLog(logFile)} | grep etcd`,
        'shows what the kubelet logs about the pod',
      ),
    ],
  };
}

/** A unit that does not start at boot raises no alert while etcd runs, but it explains why etcd does not. */
function explainUnit({ moment }: CauseContext, member: MemberView | undefined, supervisor: SupervisorSample) {
  const { state, isEtcd } = supervisor;
  const { localNode } = moment.sample;
  // A fault in the unit's files comes last, and explains its failure.
  const silent = localNode?.faults?.find(({ effect, isSilent }) => effect === 'supervisor' && isSilent);
  const fault = listFaults(localNode, 'supervisor').at(-1) ?? (silent && describeFault(silent));
  // A stop or a failure of etcd's own unit is in etcd's log.
  const explainsAbsence = isEtcd
    ? state === 'stopped' && fault !== undefined
    : state === 'stopped' || state === 'failing';
  if (!explainsAbsence) return undefined;
  const [host, unit] = [toLocalHost(member), quoteShellArg(supervisor.unit)];
  const fix =
    state === 'failing'
      ? [`Fix that error: etcd starts only once ${unit}.service is running`]
      : [fault?.remedy, onHost(host, `systemctl start ${unit} --no-block`)];
  return {
    member,
    reason: { state: 'is down', text: fault?.text ?? describeSupervisor(supervisor) },
    facts: [quoteSupervisor(supervisor)],
    steps: [...fix, onHost(host, `journalctl -u ${unit} -n 50`, 'shows its last lines')],
  } satisfies LocalEvidence;
}

export const quoteSupervisor = (supervisor: SupervisorSample): string =>
  `${describeSupervisor(supervisor)}${supervisor.lastError ? `; its last error is: ${supervisor.lastError}` : ''}`;

/** A start that takes too long looks like a frozen process. Its last log line shows what it waits for. */
export function listUnfinishedStarts(context: CauseContext): readonly LocalEvidence[] {
  const { moment, view, commands } = context;
  const isTimeout = (error: SampleError | undefined) => error?.kind === 'timeout';
  return (moment.sample.diagnostics?.starts ?? []).flatMap((start) => {
    const { memberId, at, lastLine, title = lastLine } = start;
    const member = view.members.find(({ id }) => id === memberId);
    const seconds = (moment.at - at) / 1000;
    if (seconds < timings.startSeconds || !listLocalErrors(context, member).some(isTimeout)) return [];
    const host = toLocalHost(member);
    return {
      member,
      reason: { state: 'has not finished starting', text: title },
      facts: [`it started ${formatDuration(seconds)} ago, and its log ends with: ${lastLine}`],
      steps: [
        findLoggedAdvice(start),
        onHost(host, 'ps -o pid,stat,wchan:24,cmd -C etcd,k3s-server', 'T is stopped, D is waiting for the disk'),
        commands.logs(host),
      ],
    };
  });
}
