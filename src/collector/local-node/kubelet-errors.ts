import type { HostFiles } from '../../etcd/discovery/host-files.ts';
import type { PodError } from '../../model/sample/local-node.ts';
import { toDisposable } from '../../system/disposable.ts';
import { guardedFs } from '../../system/guarded-fs/guarded-fs.ts';
import { quoteLogText } from '../../text/redact-log.ts';

/** The kubelet retries a pod at least every five minutes. */
const maxAgeMs = 330_000;
const tailBytes = 256 * 1024;

const aboutPod = /\bE\d{4} .*(?:pod="kube-system\/etcd-|manifests\/etcd\.yaml)/;
/** The kubelet logs these whenever etcd or the API server is down. */
const symptom = /CrashLoopBackOff|mirror pod|[Pp]robe|:6443\b|ContainerStatus|from runtime service failed/;

/** The kubelet's last reason not to start etcd's pod. `lines` is the end of its log, last written at `writtenAt`. */
export function findPodError(lines: readonly string[], writtenAt: number): PodError | undefined {
  const line = lines.findLast((text) => aboutPod.test(text) && !symptom.test(text));
  const at = Math.round(writtenAt - Math.abs(parseKlogTime(lines.findLast(parseKlogTime)) - parseKlogTime(line)));
  if (line === undefined || !(Date.now() - at < maxAgeMs)) return undefined;
  const [, message, error] = /\] "([^"]+)"(?:.*? err="((?:[^"\\]|\\.)*)")?/.exec(line) ?? [];
  const text = error ?? message ?? line.replace(/^.*?\bE\d{4} [^\]]*\] /, '');
  const unquoted = text.replace(/\\+"/g, '"');
  return { text: quoteLogText((syncError.exec(unquoted)?.[1] ?? unquoted).replace(wrappers, '')), at };
}

// The kubelet and gRPC wrap the runtime's error in these.
const syncError = /^failed to "\w+" for "[^"]*" with \w+: "(.*)"$/;
const wrappers = /^Failed to create sandbox for pod "[^"]*": |rpc error: code = \w+ desc = /g;

/** klog has neither a year nor a time zone, so these times are useful only as differences. */
function parseKlogTime(line = ''): number {
  const [, month, day, clock] = /\b[IWEF](\d\d)(\d\d) (\d\d:\d\d:\d\d)/.exec(line) ?? [];
  return Date.parse(`2000-${month}-${day}T${clock}Z`);
}

export async function readPodError(host: HostFiles, logFile: string): Promise<PodError | undefined> {
  const { size, mtimeMs } = await guardedFs.stat(host.path(logFile));
  using file = toDisposable(await guardedFs.open(host.path(logFile)));
  const buffer = Buffer.alloc(Math.min(size, tailBytes));
  const length = await file.read(buffer, size - buffer.length);
  const error = findPodError(buffer.toString('utf8', 0, length).split('\n'), mtimeMs);
  return error && { ...error, logFile };
}
