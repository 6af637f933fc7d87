import type { LogLine } from './line.ts';
import type { LogEntry } from './parse/log-entry.ts';

/** ★ The packages in which etcd's lines say that they were written. */
const callers =
  /^(?:etcdserver|etcdmain|etcdhttp|embed|mvcc|wal|rafthttp|raft|v3rpc|v3compactor|traceutil|txn|membership|osutil|fileutil)[/@]/;
const messages = /^(?:slow fdatasync|apply request took too long|starting an etcd server|raft\.node: )/;

/** Other programs of Go write the same form of JSON, and panic in the same words. The older form is etcd's alone. */
const isSurelyEtcd = ({ fields, message, level }: LogLine): boolean =>
  fields['local-member-id'] !== undefined ||
  callers.test(fields.caller ?? '') ||
  messages.test(message) ||
  (level !== 'fatal' && /^(?:etcd\w+|raft\w*|wal|mvcc|embed|pkg\/\w+)[\w/]{0,40}: /.test(message));

/** `etcd.log`, `kube-system_etcd-cp-1_0a/etcd/0.log`; not `etcd-backup.log`, nor any file in `etcd-bundle/`. */
const isNamedAfterEtcd = (name: string): boolean =>
  /etcd(?!oc|ctl|[-_](?:backup|snapshot|defrag|operator|druid))/.test(
    name
      .replace(/\/\d+\.log[^/]*$/, '')
      .split('/')
      .at(-1) ?? '',
  );

const mostHeld = 200;

/** For one of many files: passes on what looks like etcd's only when the name of the file, or one of its lines, shows that etcd wrote it. */
export function onlyOfEtcd(name: string, take: (entry: LogEntry) => void): (entry: LogEntry) => void {
  let held: LogEntry[] | undefined = isNamedAfterEtcd(name) ? undefined : [];
  return (entry) => {
    if (held === undefined || entry.kind === 'other') return take(entry);
    if (held.push(entry) > mostHeld) held.shift();
    const isShown = entry.kind === 'etcd' && (isSurelyEtcd(entry.line) || isNamedAfterEtcd(entry.source ?? ''));
    if (!isShown) return;
    for (const one of held) take(one);
    held = undefined;
  };
}
