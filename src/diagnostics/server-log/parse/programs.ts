/**
 * What a name says of the lines below it. `etcd`: they are its own. `around`: the program has etcd inside, and writes lines of its own too.
 * `other`: none is etcd's. `open`: nothing; the lines have to show it.
 */
type ProgramKind = 'etcd' | 'around' | 'other' | 'open';

/** ★ The names of programs, units, containers and pods. The first that fits counts. */
const kinds: readonly (readonly [name: RegExp, kind: ProgramKind])[] = [
  [/^(?:systemd(?:-\w+)?|kernel|kubelet|kube-(?:apiserver|scheduler|proxy|controller-manager))$/, 'other'],
  [/etcd(?:oc|ctl|utl|adm|brctl)/, 'other'],

  [
    /etcd[-_.]?(?:backup|restore|snapshot|defrag|operator|druid|exporter|metrics|client|readyz|keeper|browser)/,
    'other',
  ],
  [/(?:backup|restore|snapshot|defrag)[-_.]?etcd|^backup-restore$/, 'other'],
  // That of kOps writes its own lines and those of etcd.
  [/etcd-manager/, 'open'],
  [/(?:^|[-_.])etcd\d*(?:$|[-_.@])/, 'etcd'],
  [/^(?:k3s(?:-server)?|k0s(?:controller)?|microshift|k3d-.*-server-\d+)$/, 'around'],
];

/** A program under the name that entries give it. */
export type Program = { readonly name: string; readonly kind: ProgramKind };

/** By a name as an envelope has it: with a path, or as a unit. */
export function programOf(written: string): Program {
  const short = written.slice(written.lastIndexOf('/') + 1, 300).replace(/\.service$/, '');
  // systemd has the name of a program in brackets while it tries to start it.
  const name = short === 'init.scope' || short.startsWith('(') ? 'systemd' : short;
  return { name, kind: kinds.find(([sign]) => sign.test(name.toLowerCase()))?.[1] ?? 'open' };
}

/** Whether the lines of many containers come under this one name. */
export const isShared = (name: string): boolean => /^(?:dockerd(?:-current)?|containerd|journal)$/.test(name);

/** ★ The places in etcd's source that write to its log. Folders that other programs have too stand with their files. */
const callers = [
  '(?:etcd(?:server|main|http)|embed|rafthttp|v3(?:rpc|compactor|discovery|alarm)|v2(?:store|http|discovery)|mvcc|membership|traceutil|osutil|bbolt@[\\w.-]{1,40})/\\w{1,40}',
  'wal/(?:wal|repair|util|file_pipeline)',
  '(?:raft|v3@v3[\\w.-]{1,40})/(?:raft|node|log|log_unstable)',
  'backend/(?:backend|batch_tx)|snap/(?:db|snapshotter)|txn/(?:util|txn)|read/read|lease/lessor|api/capability',
  'auth/(?:simple_token|range_perm_cache)|fileutil/purge|netutil/netutil|flags/flag',
].join('|');

const caller = new RegExp(`^(?:${callers})\\.go:`);
const callerInText = new RegExp(`caller(?:&quot;|\\W){1,9}(?:${callers})\\.go:`);
const ownFields = ['local-member-id', 'remote-peer-id', 'etcd-version', 'expected-duration'] as const;

/** Whether only etcd writes a line with these fields. */
export const hasSignOfEtcd = (fields: Readonly<Record<string, string>>): boolean =>
  caller.test(fields.caller ?? '') || ownFields.some((name) => fields[name] !== undefined);

/** The same for a line that could not be read. */
export const namesCallerOfEtcd = (text: string): boolean => callerInText.test(text);

/** The same for a message of the older form, which begins with its package. */
export const namesPackageOfEtcd = (message: string): boolean =>
  /^(?:etcd(?:server|main|http)|embed|raft(?:http)?|wal|mvcc|snap|compactor|pkg\/(?:flags|osutil|fileutil|netutil))[\w/]{0,40}: /.test(
    message,
  );

/** Whether a line of a stack trace or of the usage text shows that it was the server that has ended. */
export const showsServer = (text: string): boolean =>
  /^\s{0,9}(?:etcd \[flags\]|usage: etcd |(?:go\.etcd\.io|github\.com\/coreos)\/etcd\/(?:server\/v3\/)?(?:etcdmain|embed|etcdserver)\.)/.test(
    text,
  );
