import { formatRecordAge } from '../../model/checks/storage/snapshot-records.ts';
import type { ServerRecords, SnapshotRecords } from '../../model/sample/backup-sample.ts';
import { formatIsoTime } from '../../util/time.ts';
import type { BackupEvidence } from './assess-backups.ts';

/** The notes of `diagnose backup` on what each server of RKE2 or K3s has recorded. */
export function describeRecords({ records, settings, at: now }: BackupEvidence): readonly string[] {
  if (records === undefined) return [];
  const { servers, localId, problem } = records;
  // With S3, the reason is already among the problems.
  const reason = settings?.bucket === undefined ? `: ${problem}` : '';
  if (problem !== undefined) return [`Snapshots on other servers are not verified${reason}.`];
  const describe = (server: ServerRecords) =>
    `Recorded by ${server.node}${server.memberId === localId ? ' (this server)' : ''}: ${describeServer(server, now)}`;
  return [
    ...servers.toSorted((a, b) => a.node.localeCompare(b.node)).map(describe),
    'These records come from ETCDSnapshotFile objects. They do not prove that a file exists or is intact.',
  ];
}

function describeServer({ saved, uploaded, saveFailure, uploadFailure }: ServerRecords, now: number): string {
  const parts = [saved === undefined ? 'no local snapshot' : `${saved.name}, ${formatRecordAge(saved.at, now)}`];
  if (saveFailure !== undefined) parts.push(`snapshot failed ${formatRecordAge(saveFailure.at, now)}`);
  if (uploaded !== undefined) parts.push(`S3 upload ${formatRecordAge(uploaded.at, now)}`);
  if (uploadFailure !== undefined) parts.push(`S3 upload failed ${formatRecordAge(uploadFailure.at, now)}`);
  return parts.join('; ');
}

export function toRecordsData(records: SnapshotRecords | undefined) {
  if (records === undefined) return null;
  const toEntry = <Entry extends { readonly at: number }>(entry: Entry | undefined) =>
    entry === undefined ? null : { ...entry, at: formatIsoTime(entry.at) };
  const servers = records.servers.map((server) => ({
    member: server.memberId,
    node: server.node,
    local: server.memberId === records.localId,
    saved: toEntry(server.saved),
    uploaded: toEntry(server.uploaded),
    saveFailure: toEntry(server.saveFailure),
    uploadFailure: toEntry(server.uploadFailure),
  }));
  return { servers, problem: records.problem ?? null };
}
