import { readObjectEnvelope } from '../../../etcd/files/object-envelope.ts';
import { findSecrets } from '../../../text/secrets.ts';
import { getNested, isRecord } from '../../../util/json.ts';
import { maxTextLength, shorten } from '../../../util/shorten.ts';

/** The fields of an ETCDSnapshotFile that are shown. Its token hash, metadata and S3 settings are dropped. */
export type SnapshotRecord = {
  readonly name: string;
  /** Undefined if the object names no node. */
  readonly node: string | undefined;
  readonly isUpload: boolean;
  /** When the snapshot was taken, in epoch ms on the server's clock. */
  readonly at: number;
  /** The reason, if saving or uploading failed. */
  readonly failure: string | undefined;
};

/** `ignored` is a valid object that stands for neither a snapshot nor a failure. */
export type ParsedRecord = SnapshotRecord | 'ignored' | 'encrypted' | 'unknown-format';

const maxReasonLength = 300;

export function parseSnapshotRecord(value: Uint8Array): ParsedRecord {
  const envelope = readObjectEnvelope(value);
  if (envelope.encoding === 'encrypted') return 'encrypted';
  if (envelope.encoding !== 'json' || envelope.object.kind !== 'ETCDSnapshotFile') return 'unknown-format';
  const { object } = envelope;
  const getText = (...path: string[]) => {
    const field = getNested(object, ...path);
    return typeof field === 'string' && field !== '' ? field : undefined;
  };
  const name = getText('spec', 'snapshotName');
  const at = Date.parse(getText('status', 'creationTime') ?? getText('status', 'error', 'time') ?? '');
  if (name === undefined || Number.isNaN(at)) return 'unknown-format';
  // A finalizer keeps the object for a while after its file is gone.
  if (getText('metadata', 'deletionTimestamp') !== undefined) return 'ignored';
  const isUpload = isRecord(getNested(object, 'spec', 's3'));
  const nodeName = getText('spec', 'nodeName');
  // A server that cannot connect to S3 at all writes "s3" in place of its name.
  const node = nodeName === undefined || (isUpload && nodeName === 's3') ? undefined : shorten(nodeName);
  const record = { name: shorten(name), node, isUpload, at };
  // An error stays in the object when a later attempt makes it ready.
  if (getNested(object, 'status', 'readyToUse') !== true)
    return {
      ...record,
      failure: sanitizeReason(getText('status', 'error', 'message') ?? '') || 'no reason is recorded',
    };
  // A server records every file in its snapshot directory as ready, even an empty one.
  if (!/^[1-9]/.test(String(getNested(object, 'status', 'size')))) return 'ignored';
  return { ...record, failure: undefined };
}

/** An error of the S3 client can quote a signed URL, a proxy's password, an access key or certificate data. */
function sanitizeReason(message: string): string {
  // A secret that is cut in two would not be recognized.
  const start = message.length > maxTextLength ? message.slice(0, maxTextLength).replace(/\S*$/, '...') : message;
  const text = start
    .replace(/-----BEGIN.*/s, '<redacted>')
    .replace(/"(?:\w+:\/\/)?[^"\s:/]*:[^"]*@/g, '"')
    .replace(/[^\s"]*@|\?[^\s"]+/g, '')
    .replace(/(credential|signature|token|secret|password|key)([\w-]*=)[^\s"]+/gi, '$1$2<redacted>')
    .replace(/\b[A-Z\d]{20,}\b/g, '<redacted>')
    .replace(/[^\s"'<>]*[^\s"'<>:,.]/g, (word) => (findSecrets(word).length > 0 ? '<redacted>' : word))
    .replace(/\s+/g, ' ')
    .replace(/^ |[ .]$/g, '');
  if (text.length <= maxReasonLength) return text;
  // Go puts the root cause last.
  return `${text.slice(0, maxReasonLength / 2)} ... ${text.slice(-maxReasonLength / 2)}`;
}
