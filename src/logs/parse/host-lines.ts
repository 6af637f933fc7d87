import { decisiveMessage, reportsFailure } from '../patterns/about-etcd.ts';
import { kernelDenialPattern, kernelDiskPattern, kernelPatterns } from '../patterns/host.ts';
import { parseClientLine } from './client-lines.ts';
import type { HostLine, OtherEntry } from './log-entry.ts';
import { classifyProgram, etcdUnit, getLogName, isEtcdPod } from './programs.ts';
import { createStatusReader } from './status-lines.ts';

/** Picks the failures that the kernel and etcd's supervisors report from one file. */
export function createHostLineReader(path: string): (entry: OtherEntry) => HostLine | undefined {
  const name = getLogName(path);
  const [fileWriter = ''] = name.split('.');
  const readStatus = createStatusReader(name);
  return (entry) => {
    const { text, program, at } = entry;
    if (program === 'kernel' && !text.includes('[talos]')) return readKernelLine(entry);
    const status = program === undefined && at === undefined ? readStatus(text) : undefined;
    if (status !== undefined || !/[Ee]tcd/.test(text)) return status;
    if (program === 'setroubleshoot' && /is preventing (?:\S*\/)?etcd /.test(text))
      return toHostLine(entry, 'kernel', program);
    const supervisor = findSupervisor(text, program ?? fileWriter);
    if (supervisor !== undefined) return readSupervisorLine(entry, supervisor);
    // Without a prefix, only its wording shows that a line is the kernel's.
    const canBeKernel = (program === undefined || program.startsWith('audi')) && etcdTask.test(text);
    return canBeKernel && kernelPatterns.some(({ regex }) => regex.test(text)) ? readKernelLine(entry) : undefined;
  };
}

/** The forms in which the kernel names a process. A host, a volume or a row of the OOM killer's table has none. */
const etcdTask = new RegExp(
  /\b(?:[Cc]omm|task)[:= ] ?"?NAME(?![\w.-])|(?<![\w./-])NAME(?:\[\d+\]| invoked |: page |:\d+[\] ])|\d \(NAME\)/.source.replaceAll(
    'NAME',
    '(?:etcd|k3s-server)',
  ),
);
/** etcd's cgroup or data directory, unless the line is about another process, an audit or a new mount. */
const etcdPath = /^(?!.*\b(?:(?:[Cc]omm|task)[:= ]|audit|being (?:re)?mounted)).*\/etcd(?:\.service)?(?![\w.-])/;
const kernelNotice = /deprecated|obsolete|called without|permissive=1/;
/** etcd's data is not on removable media, or in an image. */
const otherDevice = /\b(?:fd|sr|loop)\d/;
/** The Go runtime probes these at each start, and works without them. */
const optionalFile = / (?:name|path)="(?:\/proc\/|\/sys\/)| dev="(?:proc|sysfs|cgroup2?)"/;

/** The kernel names a process only if something is wrong. The exception is auditing, which records any action. */
function readKernelLine(entry: OtherEntry): HostLine | undefined {
  const { text } = entry;
  if (!(text.includes('etcd') || text.includes('k3s')) || !etcdTask.test(text)) {
    if (text.includes('/etcd') && etcdPath.test(text))
      return toHostLine(entry, reportsFailure(text) ? 'kernel' : 'mention', 'the kernel');
    const isDiskError = kernelDiskPattern.regex.test(text) && !otherDevice.test(text);
    return isDiskError ? toHostLine(entry, 'disk', 'the kernel') : undefined;
  }
  const isDenied = kernelDenialPattern.regex.test(text) && !optionalFile.test(text);
  if (kernelNotice.test(text) || (text.includes('comm="') && !isDenied && !/ sig=[1-9]/.test(text))) return undefined;
  const [header = '', seconds] = /^.{0,99}audit\((\d{10})[\d.:]+\): /.exec(text) ?? [];
  const at = entry.at ?? (seconds === undefined ? undefined : Number(seconds) * 1000);
  return toHostLine({ ...entry, text: text.slice(header.length), at }, 'kernel', 'the kernel');
}

/** These log nothing about a service while it runs, so any line counts, whatever its wording. */
const quietSupervisors = /^(?:systemd(?:-coredump|-oomd)?|supervisord|earlyoom|monit)$/;
/** These also log routine work on a running container, so a line has to report a failure or a stop. */
const containerSupervisors = /^(?:kubelet|containerd|dockerd|crio|podman)$/;
const kubeletHeader = /^[IWE]\d{4} [\d:. ]{8,30}(?:prober|pod_workers|kubelet|kuberuntime_\w+)\.go:/;

function findSupervisor(text: string, writer: string): string | undefined {
  if (quietSupervisors.test(writer) || containerSupervisors.test(writer)) return writer;
  if (text.includes('service[etcd]')) return 'Talos';
  // systemd also writes the results of its units to the audit log.
  if (text.includes(' comm="systemd"')) return 'systemd';
  // The etcd of K3s or k0s is not a pod.
  return kubeletHeader.test(text) && classifyProgram(writer).kind !== 'embedding' ? 'kubelet' : undefined;
}

/** A supervisor also fails at bookkeeping, such as statistics and status updates, while etcd is healthy. */
const bookkeeping =
  /mirror pod|status for pod|(?:write|rejected) event|devices\.list|(?:control |attach to c)group|invocation ID|\bstats\b|\/api\/v1\/|unmount(?!(?:ed|ing) \/)|ignoring/i;
/** The steps of a start, and the remarks on a unit's file that systemd repeats at each reload. */
const routine =
  /\b(?:[Ss]tart(?:ed|ing)|Reload\w*|Mount(?:ed|ing)|spawned|RUNNING|is running|Supervising)\b|res=success|^\S+\.(?:service|conf):\d|^\[\/|\b(?:unit|Configuration) file\b/;
const killed =
  /dumped core|terminated abnormally|SIGKILL|Killing process|now frozen|\bKilled |\bOOM|is evicted|not expected\)|"liveness" status="unhealthy/;
const stopped = /^Stopp(?:ing|ed) |Killing container|container died|SyncLoop REMOVE|\]\((?:Stopping|Finished)\)/;

function readSupervisorLine(entry: OtherEntry, supervisor: string): HostLine | undefined {
  const text = entry.text.slice(Math.max(0, entry.text.indexOf('service[etcd]')));
  const report = classifySupervisorLine(text, supervisor);
  if (report === undefined) return undefined;
  const pod = findPod(text);
  const isEtcd = pod === undefined ? namesEtcdProcess(text, supervisor) : isEtcdPod(pod);
  // A decisive message counts whoever wrote it, and whenever.
  if (!isEtcd || decisiveMessage.test(text)) return undefined;
  const line = toHostLine({ ...entry, text }, report, supervisor);
  return line && { ...line, pod };
}

function classifySupervisorLine(text: string, supervisor: string): HostLine['report'] | undefined {
  if (bookkeeping.test(text)) return undefined;
  if (killed.test(text) || reportsFailure(text)) return 'failure';
  if (stopped.test(text)) return 'stop';
  return quietSupervisors.test(supervisor) && !routine.test(text) ? 'mention' : undefined;
}

/** The notations of the kubelet, of its older releases, and of the container runtimes. */
const podNotations = [
  /\b(?:pod=|object=|pods=\[)"(?<namespace>[\w-]{1,63})\/(?<name>[\w.-]{1,253})"/,
  /"(?<name>[a-z\d.-]{1,253})_(?<namespace>[a-z\d-]{1,63})\(/,
  /\{Name:(?<name>[\w.-]{1,253}),Uid:[\w-]{0,40},Namespace:(?<namespace>[\w-]{1,63})/,
];

function findPod(text: string): string | undefined {
  const groups = podNotations.map((regex) => regex.exec(text)?.groups).find(Boolean);
  return groups && `${groups.namespace}/${groups.name}`;
}

/** etcd as the name of a process, container, image, manifest or mount point. */
const etcdObject =
  /(?:[(["]|[Nn]ame[:=]|unit=|exited: )etcd[\])"\\, ]|[/-]etcd(?::v?\d|\.yaml|\.mount)|\/etcd(?:\/start|\.*$)/;
/** Older releases of systemd name a unit only by its description, and "etcd backup" is another unit. */
const etcdDescription =
  /(?:to start|failed for|resulted in|Stopping|Stopped) etcd(?: server| service|.{0,30} store)?(?: being skipped)?\.+$/i;
const etcdWord = /(?<![\w./-])etcd(?![\w./-])/;

function namesEtcdProcess(text: string, supervisor: string): boolean {
  const unit = /(?<![\w@.-])([\w@.-]{1,120})\.(?:service|timer)\b/.exec(text)?.[1];
  if (unit !== undefined) return etcdUnit.test(unit);
  if (etcdObject.test(text) || etcdDescription.test(text)) return true;
  // Only systemd has descriptions. The others use the name of the program.
  return supervisor !== 'systemd' && quietSupervisors.test(supervisor) && etcdWord.test(text);
}

function toHostLine(
  { text, at, isZoneAssumed }: OtherEntry,
  report: HostLine['report'],
  program: string,
): HostLine | undefined {
  const line = parseClientLine(text, program);
  return line && { ...line, at, isZoneAssumed, program, report };
}
