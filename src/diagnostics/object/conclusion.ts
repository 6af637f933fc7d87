import { formatBytes, formatInteger } from '../../model/basics/format.ts';
import type { Conclusion } from '../diagnostic.ts';
import { describeObject, type ObjectDescription } from './describe.ts';
import { forStringify } from './json.ts';
import { newestRelease } from './protobuf/definitions.ts';
import { hasNumbered } from './protobuf/numbered.ts';
import { hiddenPlace } from './secrets.ts';
import { encodingNames, formComment, storedBytes } from './stored-form.ts';
import type { StoredKey } from './stored-key.ts';
import { writeYaml } from './yaml.ts';

/** What is told of one key. */
export type Told = {
  readonly description: ObjectDescription;
  readonly notes: readonly string[];
  /** YAML. */
  readonly document: string;
};

export function tell(stored: StoredKey, showValue: boolean): Told {
  const description = describeObject(stored, showValue);
  return { description, notes: notesOn(description, stored.value), document: documentOf(description) };
}

/** Of several keys the notes stand with their documents. */
export function conclusionOf(told: readonly Told[]): Conclusion {
  const [first] = told;
  if (first !== undefined && told.length === 1) {
    const { description, notes, document } = first;
    return { verdict: 'ok', summary: summaryOf(description), notes, document, data: forStringify(description) };
  }
  const bytes = told.reduce((sum, { description }) => sum + description.bytes, 0);
  return {
    verdict: 'ok',
    summary: `${formatInteger(told.length)} values, ${formatBytes(bytes)}`,
    notes: [],
    document: told.map(({ notes, document }) => notes.map((note) => `# ${note}\n`).join('') + document).join('---\n'),
    data: { objects: told.map(({ description, notes }) => forStringify({ ...description, notes })) },
  };
}

/** A whole object stands alone, so that it can be read back: what etcd knows of it are comments. */
function documentOf({ object, storedAs, bodyNotShown: _, ...description }: ObjectDescription): string {
  if (object === undefined || storedAs === undefined) return writeYaml(description);
  const { key, createRevision, modRevision, version, lease } = description;
  const facts = Object.entries({ key, createRevision, modRevision, version, lease }).filter(([, fact]) => fact);
  const comments = facts.length === 0 ? '' : writeYaml(Object.fromEntries(facts)).replace(/^(?=.)/gm, '# ');
  return comments + formComment(storedAs) + writeYaml(object);
}

function notesOn(description: ObjectDescription, value: Uint8Array): readonly string[] {
  const { bodyNotShown, object, storedAs } = description;
  if (bodyNotShown !== undefined) return [`The content is not shown: ${bodyNotShown}.`];
  if (object === undefined || storedAs === undefined) return [];
  const isWhole = hiddenPlace(object) === undefined;
  return [
    storedAs.encoding === 'protobuf' &&
      hasNumbered(object) &&
      `Fields that Kubernetes up to 1.${newestRelease} does not define are shown by number. --encode preserves them.`,
    !isWhole && 'Parts that could contain a Secret are hidden. --encode rejects the object without them.',
    isWhole && !comesBack(description, value) && '--encode does not reproduce the exact stored bytes from this text.',
  ].filter((note) => note !== false);
}

function comesBack({ object, storedAs }: ObjectDescription, value: Uint8Array): boolean {
  try {
    const bytes = Buffer.from(object && storedAs ? storedBytes(object, storedAs) : []);
    // In a pipe nobody can tell whether the line break behind JSON was stored.
    return bytes.equals(value) || (storedAs?.encoding === 'json' && bytes.subarray(0, -1).equals(value));
  } catch {
    return false;
  }
}

function summaryOf({ kind, metadata, encryptedBy, bytes, encoding }: ObjectDescription): string {
  const size = formatBytes(bytes);
  if (encryptedBy !== undefined) return `encrypted by the API server's ${encryptedBy.provider} provider, ${size}`;
  if (encoding === 'other' || encoding === 'encrypted') return `not a Kubernetes object, ${size}`;
  const name = [metadata?.namespace, metadata?.name].filter((part) => part !== undefined).join('/');
  return `${`${kind} ${name}`.trim()}, ${size} as ${encodingNames[encoding]}`;
}
