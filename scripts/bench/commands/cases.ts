import { dirname, join } from 'node:path';
import type { LabMember } from '../../../lab/cluster/member.ts';
import { buildObjectKey } from '../inputs/keys.ts';
import { getEntrySeconds } from '../inputs/wal.ts';
import type { Inputs } from './inputs.ts';

export type Case = {
  readonly label: string;
  readonly args: readonly string[];
  /** The command line of another tool that does the same job. */
  readonly peer?: readonly [file: string, ...args: string[]];
};

export function listCases(inputs: Inputs): readonly Case[] {
  const { cluster, flags, etcdctl, log, wal, entries, recording, backups, snapshot, output } = inputs;
  const live = (label: string, peer?: string, ...extra: string[]): Case => ({
    label,
    args: [...label.split(' '), ...extra, ...flags],
    ...(peer && { peer: [etcdctl, ...peer.split(' '), ...flags] }),
  });
  const { name, dataDir } = cluster.members[0] as LabMember;
  const local = ['--data-dir', dataDir];
  const key = buildObjectKey(1);
  const start = entries - 1000;
  const startTime = new Date(getEntrySeconds(start) * 1000).toISOString();
  const jq = (file: string) => ['jq', '-c', '.', file] as const;
  return [
    { label: 'discover', args: ['discover'] },
    live('check --quick', 'endpoint status --cluster'),
    live('check'),
    live('check --can-drain all'),
    live('check --upgrade-to 3.7'),
    live('diagnose health', 'endpoint health --cluster'),
    live('diagnose object', `get ${key}`, key),
    live('diagnose hashkv', 'endpoint hashkv --cluster'),
    live('diagnose network'),
    live('diagnose clients'),
    live('diagnose logs'),
    live('diagnose disk', undefined, ...local),
    live('diagnose writers', undefined, ...local),
    live('diagnose fsync', undefined, '--yes', ...local),
    live('diagnose keyspace'),
    live('diagnose backup', undefined, '--backups', backups),
    live('keys', 'get --prefix --keys-only /'),
    live('keys --sort size --limit 20', 'get --prefix --command-timeout 5m /'),
    live('snapshot save', `snapshot save ${output}`, output, '--yes'),
    {
      label: 'inspect SNAPSHOT',
      args: ['inspect', snapshot],
      peer: [join(dirname(etcdctl), 'etcdutl'), 'snapshot', 'status', snapshot],
    },
    { label: 'keys --file', args: ['keys', '--file', snapshot] },
    { label: 'inspect LOG', args: ['inspect', log], peer: jq(log) },
    { label: 'inspect WAL', args: ['inspect', wal] },
    { label: 'entries', args: ['entries', wal] },
    { label: 'entries --from-index', args: ['entries', wal, '--from-index', `${start}`, '--limit', '10'] },
    { label: 'entries --from', args: ['entries', wal, '--from', startTime, '--limit', '10'] },
    { label: 'report', args: ['report', recording], peer: jq(recording) },
    { label: 'inspect RECORDING', args: ['inspect', recording] },
    { label: 'check --replay', args: ['check', '--replay', recording] },
    live('bundle', undefined, output, ...local),
    // These change the cluster, and the lock of drain-ready would block any later action.
    live('defrag --cluster', 'defrag --cluster --command-timeout 5m', '--yes', '--compaction=false'),
    live('diagnose perf', 'check perf', '--yes'),
    live('drain-ready', undefined, name, '--yes'),
  ];
}
