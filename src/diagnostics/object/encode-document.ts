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
    throw new Error('it has fields by number, which only protobuf can store: leave them out, or leave out --encoding');
  return storedBytes(object, { encoding, release: form?.release });
}

/** What is written into etcd is not guessed from another encoding. */
function textOf(input: Buffer): string {
  if (isUnicode(input)) return decodeText(input);
  throw new Error('it is no text in UTF-8: give YAML or JSON; to read a stored value, leave out --encode');
}

function objectOf(documents: readonly unknown[]): KubernetesObject {
  const [object] = documents;
  if (documents.length !== 1) throw new Error(`it has ${documents.length} documents: give one object`);
  if (isRecord(object) && typeof object.bytes === 'number' && typeof object.encoding === 'string')
    throw new Error(
      'it describes a value, and is not the whole object: take what --show-value prints; a Secret and what is encrypted it never prints',
    );
  const hidden = hiddenPlace(object);
  if (hidden) throw new Error(`${hidden.slice(1)}: it was not shown: write the real value in its place`);
  if (!isRecord(object) || !isName(object.apiVersion) || !isName(object.kind))
    throw new Error('it is no object of Kubernetes: give one with apiVersion and kind');
  if (object.kind.endsWith('List') && Array.isArray(object.items) && Object(object.metadata).name === undefined)
    throw new Error('it is a list, which the API server never stores: give one of its items');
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
