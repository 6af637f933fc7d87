import { bytesOf, eachField, type FieldValue, firstField, numberOf, textIn, textOf } from './fields.ts';
import { type ProtobufObject, protobufObjectIn } from './object-envelope.ts';

/** Who an object belongs to and who changed it last. Nothing else of it is kept. */
export type Authorship = {
  /** The field manager that changed it last: `kubelet`, `kubectl-edit`. */
  readonly manager?: string | undefined;
  /** The kind and name of what controls it: `ReplicaSet web-5d9c7`. */
  readonly owner?: string | undefined;
  /** When that change was made, seconds since epoch; a write that changes nothing that a manager owns keeps the time of the one before. */
  readonly changedAt?: number | undefined;
};

const openBrace = 0x7b;
/** JSON is parsed as a whole, so that a large custom resource would take long. */
const longestJson = 512 * 1024;

const unknown: Authorship = {};

/** Reads the metadata of an object as an API server stores it: protobuf, or JSON for custom resources. What cannot be read has no author. */
export function authorshipOf(value: Uint8Array): Authorship {
  try {
    const stored = protobufObjectIn(value);
    if (stored !== undefined) return ofProtobuf(stored);
    if (value[0] === openBrace && value.length <= longestJson) return ofJson(JSON.parse(textOf(value)));
  } catch {
    // Another program's value that begins the same way.
  }
  return unknown;
}

function ofProtobuf({ kind, raw }: ProtobufObject): Authorship {
  if (kind === 'Secret') return unknown;
  const metadata = firstField(raw);
  if (metadata === undefined) return unknown;
  let manager: Change | undefined;
  let owner: string | undefined;
  let [deletesAt, graceSeconds] = [0, 0];
  const entries: FieldValue[] = [];
  eachField(metadata, (number, value) => {
    if (number === 13) owner ??= ownerOf(value);
    else if (number === 9 && typeof value !== 'number') deletesAt = numberOf(value, 1) ?? 0;
    else if (number === 10 && typeof value === 'number') graceSeconds = value;
    else if (number === 17) {
      entries.push(value);
      manager = later(manager, changeOf(value));
    }
  });
  const isUnrecorded = isDeletion(manager, deletesAt - graceSeconds) || (kind === 'Pod' && isBinding(raw, entries));
  return { manager: isUnrecorded ? undefined : manager?.by, owner, changedAt: manager?.at };
}

/** Marking an object for deletion leaves no entry in managedFields, so the newest entry belongs to an earlier write. */
const isDeletion = (last: Change | undefined, markedAt: number): boolean =>
  last !== undefined && last.at <= markedAt && markedAt > 0;

/** The scheduler's binding leaves no entry either. It shows as a node name that the pod's only manager does not own. */
function isBinding(pod: Uint8Array, [only, ...others]: readonly FieldValue[]): boolean {
  if (only === undefined || typeof only === 'number' || others.length > 0) return false;
  const fields = textIn(only, 7);
  const spec = bytesOf(pod, 2);
  return (
    spec !== undefined &&
    textIn(spec, 10) !== '' &&
    fields.includes('"f:containers"') &&
    !fields.includes('"f:nodeName"')
  );
}

type Change = { readonly by: string | undefined; readonly at: number };

/** Times have whole seconds, and entries of the same second are sorted by name, so a tie has no known author. */
function later(one: Change | undefined, other: Change): Change {
  if (one === undefined || other.at > one.at) return other;
  return other.at === one.at && other.by !== one.by ? { by: undefined, at: one.at } : one;
}

/** An entry of managedFields: manager=1, time=4 with seconds=1. */
function changeOf(entry: FieldValue): Change {
  if (typeof entry === 'number') return { by: '', at: 0 };
  return { by: textIn(entry, 1), at: numberOf(bytesOf(entry, 4) ?? new Uint8Array(), 1) ?? 0 };
}

/** An entry of ownerReferences: kind=1, name=3. */
const ownerOf = (entry: FieldValue): string | undefined =>
  typeof entry === 'number' ? undefined : ownerText(textIn(entry, 1), textIn(entry, 3));

const ownerText = (kind: unknown, name: unknown) => (kind && name ? `${kind} ${name}` : undefined);

type JsonObject = {
  readonly metadata?: {
    readonly deletionTimestamp?: unknown;
    readonly ownerReferences?: readonly { readonly kind?: unknown; readonly name?: unknown }[];
    readonly managedFields?: readonly { readonly manager?: unknown; readonly time?: unknown }[];
  };
  readonly kind?: unknown;
};

function ofJson({ kind, metadata }: JsonObject): Authorship {
  if (kind === 'Secret') return unknown;
  let last: Change | undefined;
  for (const { manager, time } of metadata?.managedFields ?? [])
    if (typeof manager === 'string') last = later(last, { by: manager, at: (Date.parse(String(time)) || 0) / 1000 });
  const [owner] = metadata?.ownerReferences ?? [];
  const isUnrecorded = isDeletion(last, (Date.parse(String(metadata?.deletionTimestamp)) || 0) / 1000);
  return {
    manager: isUnrecorded ? undefined : last?.by,
    owner: ownerText(owner?.kind, owner?.name),
    changedAt: last?.at,
  };
}
