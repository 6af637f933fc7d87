import { basename } from 'node:path';

/** An `embedding` program, such as K3s, logs both etcd's lines and its own. For an `unknown` one, the lines decide. */
type ProgramKind = 'etcd' | 'embedding' | 'other' | 'unknown';

/** Matches program, unit, container and pod names. The first match wins. */
const programKinds: readonly (readonly [name: RegExp, kind: ProgramKind])[] = [
  [/^(?:systemd(?:-\w+)?|kernel|kubelet|kube-(?:apiserver|scheduler|proxy|controller-manager))$/, 'other'],
  [/etcd(?:oc|ctl|utl|adm|brctl)/, 'other'],

  [
    /etcd[-_.]?(?:backup|restore|snapshot|defrag|operator|druid|exporter|metrics|client|readyz|keeper|browser)/,
    'other',
  ],
  [/(?:backup|restore|snapshot|defrag)[-_.]?etcd|^backup-restore$/, 'other'],
  // kOps' etcd-manager logs both its own lines and etcd's.
  [/etcd-manager/, 'unknown'],
  [/(?:^|[-_.])etcd\d*(?:$|[-_.@])/, 'etcd'],
  [/^(?:k3s(?:-server)?|k0s(?:controller)?|microshift|k3d-.*-server-\d+)$/, 'embedding'],
];

export type LogProgram = { readonly name: string; readonly kind: ProgramKind };

/** Accepts a name, a path or a systemd unit. */
export function classifyProgram(rawName: string): LogProgram {
  const baseName = rawName.slice(rawName.lastIndexOf('/') + 1, 300).replace(/\.service$/, '');
  // systemd puts a program's name in parentheses while starting it.
  const name = baseName === 'init.scope' || baseName.startsWith('(') ? 'systemd' : baseName;
  return { name, kind: programKinds.find(([regex]) => regex.test(name.toLowerCase()))?.[1] ?? 'unknown' };
}

/** Units whose main process is etcd or embeds it. Excludes units such as `etcd-backup` and `etcdoc`. */
export const etcdUnit =
  /^(?:(?!(?:backup|restore|snapshot|defrag|wait|check|init)[-_])(?:[a-z\d]{1,30}[-_])?etcd(?:[-_](?:member|events|main|server|node|cluster|container))?(?:[-_]?\d+|@.+)?|k3s|k0scontroller|microshift-etcd|snap\.(?:etcd|k8s)\.etcd|snap\.microk8s\.daemon-etcd)$/;

/** Accepts `NAME` or `NAMESPACE/NAME`. A static pod ends with the name of its node, which can be `etcd-1`. */
export const isEtcdPod = (pod: string): boolean =>
  classifyProgram(pod).kind === 'etcd' && !/(?:^|\/)(?:kube|cloud)-[^/]*$|-guard-/.test(pod);

/** Matches `etcd.log` and `kube-system_etcd-cp-1_0a/etcd/0.log`, but not `etcd-backup.log` or `etcd-bundle/x.log`. */
export const isNamedAfterEtcd = (path: string): boolean => classifyProgram(getLogName(path)).kind === 'etcd';

/** The kubelet names a container's folder after it, and numbers the files. */
export const getLogName = (path: string): string => basename(path.replace(/\/\d+\.log[^/]*$/, ''));

/** Whether many containers log under this name. */
export const isSharedLogger = (name: string): boolean => /^(?:dockerd(?:-current)?|containerd|journal)$/.test(name);

/** The `caller` values of etcd's source. Package names that other programs also use are listed with their files. */
const callers = [
  '(?:etcd(?:server|main|http)|embed|rafthttp|v3(?:rpc|compactor|discovery|alarm)|v2(?:store|http|discovery)|mvcc|membership|traceutil|osutil|bbolt@[\\w.-]{1,40})/\\w{1,40}',
  'wal/(?:wal|repair|util|file_pipeline)',
  '(?:raft|v3@v3[\\w.-]{1,40})/(?:raft|node|log|log_unstable)',
  'backend/(?:backend|batch_tx)|snap/(?:db|snapshotter)|txn/(?:util|txn)|read/read|lease/lessor|api/capability',
  'auth/(?:simple_token|range_perm_cache)|fileutil/purge|netutil/netutil|flags/flag',
].join('|');

const caller = new RegExp(`^(?:${callers})\\.go:`);
const callerInText = new RegExp(`caller(?:&quot;|\\W){1,9}(?:${callers})\\.go:`);
const etcdFields = ['local-member-id', 'remote-peer-id', 'etcd-version', 'expected-duration'] as const;

/** Whether only etcd logs a line with these fields. */
export const hasEtcdFields = (fields: Readonly<Record<string, string>>): boolean =>
  isEtcdCaller(fields.caller ?? '') || etcdFields.some((name) => fields[name] !== undefined);

/** A long log repeats a few callers. */
const knownCallers = new Set<string>();

function isEtcdCaller(text: string): boolean {
  if (knownCallers.has(text)) return true;
  const isEtcd = caller.test(text);
  if (isEtcd && knownCallers.size < 500) knownCallers.add(text);
  return isEtcd;
}

/** For lines that could not be parsed. */
export const hasEtcdCaller = (text: string): boolean => callerInText.test(text);

/** Messages in the legacy format start with their package. */
export const hasEtcdPackage = (message: string): boolean =>
  /^(?:etcd(?:server|main|http)|embed|raft(?:http)?|wal|mvcc|snap|compactor|pkg\/(?:flags|osutil|fileutil|netutil))[\w/]{0,40}: /.test(
    message,
  );

/** Whether a line of a stack trace or usage text identifies the etcd server. */
export const isEtcdStackOrUsage = (text: string): boolean =>
  /^\s{0,9}(?:etcd \[flags\]|usage: etcd |(?:go\.etcd\.io|github\.com\/coreos)\/etcd\/(?:server\/v3\/|(?:v3\/)?(?:etcdmain|embed|etcdserver|mvcc|wal)[./]))/.test(
    text,
  );

/** etcdctl and etcdutl share etcd's logger and many of its packages. */
export const isFromEtcdTool = (text: string): boolean =>
  /variable"?:? ?"?ETCDCTL_|\/etcd\/(?:v3\/)?etcd[cu]tl\/|"(?:etcdutl\/|snapshot\/v3_snapshot)/.test(text);

export const canBeApiTrace = (text: string): boolean => text.includes(' (total time: ');
