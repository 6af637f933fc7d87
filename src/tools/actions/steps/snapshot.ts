import { toDataLocation } from '../../../etcd/wal/local-connection.ts';
import type { SnapshotStep } from '../../../model/actions/plan.ts';
import { isPresent } from '../../../model/core/step.ts';
import { waitAtMost } from '../../../system/deadline.ts';
import { guardedFs } from '../../../system/guarded-fs/guarded-fs.ts';
import { formatBytes, formatRatio, formatSeconds } from '../../../util/format.ts';
import { type RunStep, type StepContext, toProgress } from '../action-context.ts';
import { type SavedSnapshot, type SaveOptions, saveSnapshot, sendSnapshot } from '../snapshot-transfer.ts';
import { chooseSource } from './snapshot-source.ts';

export const runSnapshotStep: RunStep<SnapshotStep> = async function* (planned, context) {
  const { member, unconfirmedReason, remark } = yield* chooseSource([planned.member, ...planned.fallbacks], context);
  const step = { ...planned, member, ...(unconfirmedReason !== undefined && (await avoidReplacing(planned))) };
  const destination = step.file ?? 'standard output';
  let progress = `requesting it from ${member.label}`;
  const warnings: string[] = [];
  const saving = transferSnapshot(step, context, {
    onProgress: (done, total) => {
      progress = `${formatBytes(done)} of ${formatBytes(total)} (${formatRatio(done / Math.max(1, total))})`;
    },
    onWarning: (text) => warnings.push(text),
  });
  do yield toProgress(`writing ${destination}: ${progress}`);
  while (!(await waitAtMost(saving, 300)));
  const { bytes, revision, sha256, seconds } = await saving;
  const upTo = revision === undefined ? '' : `, up to revision ${revision}`;
  const subject = step.file === undefined ? 'standard output received' : `${step.file} is`;
  const saved = `${subject} a snapshot of ${member.label}: ${formatBytes(bytes)}${upTo}, in ${formatSeconds(seconds)}; sha256 ${sha256}`;
  const remarks = [
    unconfirmedReason && `it could not be confirmed, because ${unconfirmedReason}`,
    step.file !== planned.file && `${planned.file} was not replaced`,
    remark,
  ].filter(isPresent);
  return {
    step,
    text: [saved, ...remarks, ...warnings].join('; '),
    seconds,
    isUnconfirmed: unconfirmedReason !== undefined,
  };
};

/**
 * The existing file can be newer or more correct than an unconfirmed copy, so that copy gets a name of its own. The name
 * is fixed, so that a job cannot fill its disk.
 */
async function avoidReplacing({ file, overwrite }: SnapshotStep): Promise<Pick<SnapshotStep, 'file' | 'overwrite'>> {
  const exists = file !== undefined && overwrite && (await guardedFs.stat(file).catch(() => undefined)) !== undefined;
  return { file: exists ? `${file}.unconfirmed` : file, overwrite: exists };
}

function transferSnapshot(
  { member, file, overwrite }: SnapshotStep,
  context: StepContext,
  callbacks: Pick<SaveOptions, 'onProgress' | 'onWarning'>,
): Promise<SavedSnapshot> {
  const { client, connection, options, cancelled } = context;
  const transfer = { ...callbacks, signal: cancelled };
  if (file !== undefined)
    return saveSnapshot(client(member.id), file, {
      ...transfer,
      replace: overwrite,
      etcd: toDataLocation(connection),
    }).catch((error) => {
      throw cancelled.aborted ? new Error(`${file} was not written`) : error;
    });
  if (options.output === undefined) throw new Error('a snapshot without a file needs an output');
  return sendSnapshot(client(member.id), options.output, transfer).then((sent) => ({ ...sent, revision: undefined }));
}
