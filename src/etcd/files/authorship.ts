import { gatewayWriter } from '../../model/sample/writes-sample.ts';
import type { KeyWrite } from '../transport/key-write.ts';
import { type CborSelection, isCbor, readCborFields } from './cbor-fields.ts';
import { isSecretKey, type KeyScope } from './keys.ts';
import { type ProtobufObject, readProtobufObject } from './object-envelope.ts';
import {
  decodeUtf8,
  type FieldValue,
  forEachField,
  readBytesField,
  readFirstField,
  readNumberField,
  readStringField,
} from './protobuf-fields.ts';
import type { IsServerName } from './server-names.ts';

/** The owner and last writer of an object. Nothing else of the object is retained. */
export type Authorship = {
  /** The field manager of the last change, such as `kubelet` or `kubectl-edit`. */
  readonly manager?: string | undefined;
  /** The controller's kind and name, such as `ReplicaSet web-5d9c7`. */
  readonly owner?: string | undefined;
  /** Epoch seconds. A write that changes no managed field keeps the previous time. */
  readonly changedAt?: number | undefined;
};

export type Author = Omit<Authorship, 'manager'> & {
  /** The Kubernetes field manager, or the etcd user for other keys. */
  readonly writer?: string | undefined;
};

/** Ignores `user` for Kubernetes keys, where it is always the API server. Never reads a Secret's value. */
export function findAuthor(write: KeyWrite, { kubernetes }: KeyScope, user: string | undefined): Author {
  if (write.kind === 'delete' || isSecretKey(write.key)) return { writer: kubernetes ? undefined : user };
  const { manager, ...rest } = readAuthorship(write.value);
  return { writer: manager ?? (kubernetes ? undefined : user), ...rest };
}

/** Times in managedFields have one-second resolution, and the clocks of API servers differ a little. */
const toleranceSeconds = 5;

/**
 * Wraps `findAuthor` for writes in WAL order. Some writes, such as scaling, leave no time in managedFields. If an
 * object's newest time is clearly older than the preceding writes, its manager made an earlier write, and the author is
 * unknown.
 *
 * etcd's HTTP gateway connects to etcd with the server certificate, so that name does not identify the client.
 */
export function createAuthorFinder(isServerName?: IsServerName): typeof findAuthor {
  let newestAt = 0;
  return (write, scope, user) => {
    const author = findAuthor(write, scope, user !== undefined && isServerName?.(user) ? gatewayWriter : user);
    const { changedAt } = author;
    if (!changedAt) return author;
    // One timestamp from a wrong clock must not make all later ones look stale.
    if (changedAt > newestAt && changedAt <= Date.now() / 1000 + toleranceSeconds) newestAt = changedAt;
    return changedAt < newestAt - toleranceSeconds ? { ...author, writer: undefined } : author;
  };
}

const openBrace = 0x7b;
/** JSON and CBOR have to be scanned in full, which is too slow for a large custom resource. */
const maxScannedBytes = 512 * 1024;

const noAuthor: Authorship = {};

/** Reads protobuf, or JSON and CBOR for custom resources. An unreadable value has no author. */
export function readAuthorship(value: Uint8Array): Authorship {
  try {
    const stored = readProtobufObject(value);
    if (stored !== undefined) return readProtobufAuthorship(stored);
    if (value.length > maxScannedBytes) return noAuthor;
    if (value[0] === openBrace) return readJsonAuthorship(JSON.parse(decodeUtf8(value)));
    if (isCbor(value)) return readJsonAuthorship(Object(readCborFields(value, authorshipFields)));
  } catch {
    // A non-Kubernetes value that happens to start like an object.
  }
  return noAuthor;
}

function readProtobufAuthorship({ kind, raw }: ProtobufObject): Authorship {
  if (kind === 'Secret') return noAuthor;
  const metadata = readFirstField(raw);
  if (metadata === undefined) return noAuthor;
  let last: Change | undefined;
  let owner: string | undefined;
  let [deletesAt, graceSeconds] = [0, 0];
  const entries: FieldValue[] = [];
  forEachField(metadata, (number, value) => {
    if (number === 13) owner ??= readOwner(value);
    else if (number === 9 && typeof value !== 'number') deletesAt = readNumberField(value, 1) ?? 0;
    else if (number === 10 && typeof value === 'number') graceSeconds = value;
    else if (number === 17) {
      entries.push(value);
      last = pickLater(last, readChange(value));
    }
  });
  const isUnrecorded = isDeletion(last, deletesAt - graceSeconds) || (kind === 'Pod' && isBinding(raw, entries));
  return { manager: isUnrecorded ? undefined : last?.manager, owner, changedAt: last?.at };
}

/** Marking an object for deletion leaves no entry in managedFields, so the newest entry belongs to an earlier write. */
const isDeletion = (last: Change | undefined, markedAt: number): boolean =>
  last !== undefined && last.at <= markedAt && markedAt > 0;

/** The scheduler's binding leaves no entry either. It shows as a node name that the pod's only manager does not own. */
function isBinding(pod: Uint8Array, [only, ...others]: readonly FieldValue[]): boolean {
  if (only === undefined || typeof only === 'number' || others.length > 0) return false;
  const fields = readStringField(only, 7);
  const spec = readBytesField(pod, 2);
  return (
    spec !== undefined &&
    readStringField(spec, 10) !== '' &&
    fields.includes('"f:containers"') &&
    !fields.includes('"f:nodeName"')
  );
}

type Change = { readonly manager: string | undefined; readonly at: number };

/** Times have whole seconds, and entries of the same second are sorted by name, so a tie has no known author. */
function pickLater(current: Change | undefined, next: Change): Change {
  if (current === undefined || next.at > current.at) return next;
  return next.at === current.at && next.manager !== current.manager ? { manager: undefined, at: current.at } : current;
}

/** An entry of managedFields: manager=1, time=4 with seconds=1. */
function readChange(entry: FieldValue): Change {
  if (typeof entry === 'number') return { manager: '', at: 0 };
  return {
    manager: readStringField(entry, 1),
    at: readNumberField(readBytesField(entry, 4) ?? new Uint8Array(), 1) ?? 0,
  };
}

/** An entry of ownerReferences: kind=1, name=3. */
const readOwner = (entry: FieldValue): string | undefined =>
  typeof entry === 'number' ? undefined : formatOwner(readStringField(entry, 1), readStringField(entry, 3));

const formatOwner = (kind: unknown, name: unknown) => (kind && name ? `${kind} ${name}` : undefined);

type JsonObject = {
  readonly metadata?: {
    readonly deletionTimestamp?: unknown;
    readonly ownerReferences?: readonly { readonly kind?: unknown; readonly name?: unknown }[];
    readonly managedFields?: readonly { readonly manager?: unknown; readonly time?: unknown }[];
  };
  readonly kind?: unknown;
};

const authorshipFields: CborSelection = {
  kind: {},
  metadata: {
    deletionTimestamp: {},
    ownerReferences: { kind: {}, name: {} },
    managedFields: { manager: {}, time: {} },
  },
};

function readJsonAuthorship({ kind, metadata }: JsonObject): Authorship {
  if (kind === 'Secret') return noAuthor;
  let last: Change | undefined;
  for (const { manager, time } of metadata?.managedFields ?? [])
    if (typeof manager === 'string') last = pickLater(last, { manager, at: (Date.parse(String(time)) || 0) / 1000 });
  const [owner] = metadata?.ownerReferences ?? [];
  const isUnrecorded = isDeletion(last, (Date.parse(String(metadata?.deletionTimestamp)) || 0) / 1000);
  const manager = isUnrecorded ? undefined : last?.manager;
  return { manager, owner: formatOwner(owner?.kind, owner?.name), changedAt: last?.at };
}
