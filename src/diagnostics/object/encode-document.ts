import { isRecord } from '../../collector/etcd-files/object-envelope.ts';
import type { ObjectEncoding } from '../../model/basics/diagnostic.ts';
import { decodeText, isUnicode } from '../../system/input/text.ts';
import { isKnownKind } from './protobuf/definitions.ts';
import { hasNumbered } from './protobuf/numbered.ts';
import { hiddenPlace } from './secrets.ts';
import { formInComment, type KubernetesObject, storedBytes } from './stored-form.ts';
import { readYaml } from './yaml.ts';

/**
 * The stored form of the one object in a text of YAML or JSON: in the encoding that is wanted, else the one that it had, else the usual one.
 * Throws what is wrong with the text, where, and what to do.
 */
export function encodeDocument(input: Uint8Array, wanted?: ObjectEncoding): Uint8Array {
  const text = textOf(Buffer.from(input));
  const object = objectOf(readYaml(text));
  const form = formInComment(text);
  const needsProtobuf = form?.encoding === 'protobuf' && hasNumbered(object);
  const encoding = wanted ?? form?.encoding ?? usualEncoding(object);
  if (needsProtobuf && encoding !== 'protobuf')
    throw new Error('it has numbered fields, which only protobuf can store: remove them, or remove --encoding');
  return storedBytes(object, { encoding, release: form?.release });
}

/** What is written into etcd is not guessed from another encoding. */
function textOf(input: Buffer): string {
  if (isUnicode(input)) return decodeText(input);
  throw new Error('it is not UTF-8 text: pass YAML or JSON, or remove --encode to read a stored value');
}

function objectOf(documents: readonly unknown[]): KubernetesObject {
  const [object] = documents;
  if (documents.length !== 1) throw new Error(`it has ${documents.length} documents: pass one object`);
  if (isRecord(object) && typeof object.bytes === 'number' && typeof object.encoding === 'string')
    throw new Error(
      'it is a summary, not the whole object: use the output of --show-value, which never prints Secrets or encrypted values',
    );
  const hidden = hiddenPlace(object);
  if (hidden) throw new Error(`${hidden.slice(1)}: this value was hidden: replace it with the real value`);
  if (!isRecord(object) || !isName(object.apiVersion) || !isName(object.kind))
    throw new Error('it is not a Kubernetes object: it needs apiVersion and kind');
  if (object.kind.endsWith('List') && Array.isArray(object.items) && Object(object.metadata).name === undefined)
    throw new Error('it is a list, which the API server never stores: pass one of its items');
  return object;
}

const isName = (value: unknown): value is string => typeof value === 'string' && value !== '';

/** Kinds that have a definition, and that the API server stores as JSON all the same. */
const storedAsJson = /^(apiextensions|apiregistration)\.k8s\.io\//;

function usualEncoding(object: KubernetesObject): ObjectEncoding {
  const apiVersion = String(object.apiVersion);
  const isBuiltIn = isKnownKind(apiVersion, String(object.kind)) && !storedAsJson.test(apiVersion);
  return isBuiltIn || hasNumbered(object) ? 'protobuf' : 'json';
}
