import type { ObjectEncoding } from '../../../model/core/diagnostic.ts';
import { decodeText, isUnicode } from '../../../system/input/text.ts';
import { isRecord } from '../../../util/json.ts';
import { isKnownKind } from './protobuf/definitions.ts';
import { hasNumberedField } from './protobuf/wire-format.ts';
import { findRedactedPath } from './secrets.ts';
import { encodeStoredObject, type KubernetesObject, parseFormatComment } from './storage-format.ts';
import { parseObjectYaml } from './yaml.ts';

/**
 * Encodes one YAML or JSON object for storage. The encoding is the requested one, else the original one, else the
 * default for its kind. Errors state the problem, its location and the fix.
 */
export function encodeDocument(input: Uint8Array, requested?: ObjectEncoding): Uint8Array {
  const text = decodeUnicode(Buffer.from(input));
  const object = validateObject(parseObjectYaml(text));
  const format = parseFormatComment(text);
  const needsProtobuf = format?.encoding === 'protobuf' && hasNumberedField(object);
  const encoding = requested ?? format?.encoding ?? getDefaultEncoding(object);
  if (needsProtobuf && encoding !== 'protobuf')
    throw new Error('it has numbered fields, which only protobuf can store: remove them, or remove --encoding');
  return encodeStoredObject(object, { encoding, release: format?.release });
}

/** The result is written to etcd, so the character encoding is never guessed. */
function decodeUnicode(input: Buffer): string {
  if (isUnicode(input)) return decodeText(input);
  throw new Error('it is not UTF-8 text: pass YAML or JSON, or remove --encode to read a stored value');
}

function validateObject(documents: readonly unknown[]): KubernetesObject {
  const [object] = documents;
  if (documents.length !== 1) throw new Error(`it has ${documents.length} documents: pass one object`);
  if (isRecord(object) && typeof object.bytes === 'number' && typeof object.encoding === 'string')
    throw new Error(
      'it is a summary, not the whole object: use the output of --show-value, which never prints Secrets or encrypted values',
    );
  const hidden = findRedactedPath(object);
  if (hidden) throw new Error(`${hidden.slice(1)}: this value was hidden: replace it with the real value`);
  if (!isRecord(object) || !isName(object.apiVersion) || !isName(object.kind))
    throw new Error('it is not a Kubernetes object: it needs apiVersion and kind');
  if (object.kind.endsWith('List') && Array.isArray(object.items) && Object(object.metadata).name === undefined)
    throw new Error('it is a list, which the API server never stores: pass one of its items');
  return object;
}

const isName = (value: unknown): value is string => typeof value === 'string' && value !== '';

/** The API server stores these groups as JSON although they have protobuf definitions. */
const storedAsJson = /^(apiextensions|apiregistration)\.k8s\.io\//;

function getDefaultEncoding(object: KubernetesObject): ObjectEncoding {
  const apiVersion = String(object.apiVersion);
  const isBuiltIn = isKnownKind(apiVersion, String(object.kind)) && !storedAsJson.test(apiVersion);
  return isBuiltIn || hasNumberedField(object) ? 'protobuf' : 'json';
}
