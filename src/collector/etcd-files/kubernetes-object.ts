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
  eachField(metadata, (number, value) => {
    if (number === 13) owner ??= ownerOf(value);
    else if (number === 17) manager = later(manager, changeOf(value));
  });
  return { manager: manager?.by, owner, changedAt: manager?.at };
}

type Change = { readonly by: string; readonly at: number };

/** Of two changes the later one; of two in the same second the one that stands later. */
const later = (one: Change | undefined, other: Change): Change =>
  one === undefined || other.at >= one.at ? other : one;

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
  return { manager: last?.by, owner: ownerText(owner?.kind, owner?.name), changedAt: last?.at };
}
