import type { LogEntry } from './parse/log-entry.ts';
import { hasSignOfEtcd, namesPackageOfEtcd, showsServer } from './parse/programs.ts';

const messages = /^(?:slow fdatasync|apply request took too long|starting an etcd server|raft\.node: )/;

/** Other programs of Go write the same form of JSON, and panic in the same words. */
function showsEtcd(entry: LogEntry): boolean {
  if (entry.kind === 'other') return showsServer(entry.text);
  if (isNamedAfterEtcd(entry.source ?? '')) return true;
  if (entry.kind === 'unread') return false;
  const { fields, message } = entry.line;
  return hasSignOfEtcd(fields) || namesPackageOfEtcd(message) || messages.test(message);
}

/** `etcd.log`, `kube-system_etcd-cp-1_0a/etcd/0.log`; not `etcd-backup.log`, nor any file in `etcd-bundle/`. */
const isNamedAfterEtcd = (name: string): boolean =>
  /etcd(?!oc|ctl|[-_](?:backup|snapshot|defrag|operator|druid))/.test(
    name
      .replace(/\/\d+\.log[^/]*$/, '')
      .split('/')
      .at(-1) ?? '',
  );

const mostHeld = 200;

/**
 * For one of many files: passes on what looks like etcd's only when the name of the file, or one of its lines, shows that etcd wrote it. `doubts`
 * is told whether something is held back.
 */
export function onlyOfEtcd(
  name: string,
  take: (entry: LogEntry) => void,
  doubts: (isHeld: boolean) => void,
): (entry: LogEntry) => void {
  let held: LogEntry[] | undefined = isNamedAfterEtcd(name) ? undefined : [];
  return (entry) => {
    if (held !== undefined && showsEtcd(entry)) {
      for (const one of held) take(one);
      held = undefined;
      doubts(false);
    }
    if (held === undefined || entry.kind === 'other') return take(entry);
    if (held.push(entry) > mostHeld) held.shift();
    doubts(true);
  };
}
