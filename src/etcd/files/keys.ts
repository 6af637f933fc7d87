import { clean } from '../../text/clean.ts';
import { getOwn } from '../../util/json.ts';
import { decodeUtf8 } from './protobuf-fields.ts';

/** The Kubernetes resource and namespace of a key, or the prefix of any other key. */
export type KeyScope = {
  /** For example `pods`, `certificates.cert-manager.io`, or a prefix such as `/service/postgres/`. */
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly kubernetes: boolean;
};

/** The default prefix, OpenShift's prefixes, and the most common value of `--etcd-prefix`. */
const kubernetesPrefixes = ['/registry/', '/kubernetes.io/', '/openshift.io/'];

/** Maps storage paths to kubectl's resource names where they differ. */
const resourceNames: Readonly<Record<string, string>> = {
  controllers: 'replicationcontrollers',
  ingress: 'ingresses',
  minions: 'nodes',
  'services/specs': 'services',
  'services/endpoints': 'endpoints',
};

export function parseKeyScope(key: string): KeyScope {
  const prefix = kubernetesPrefixes.find((candidate) => key.startsWith(candidate));
  if (prefix === undefined) return { resource: findGroupPrefix(key), kubernetes: false };
  const [first = '', ...rest] = key.slice(prefix.length).split('/');
  if (first.includes('.') && rest.length > 1) return parseCustomResource(first, rest);
  const pair = resourceNames[`${first}/${rest[0]}`];
  if (pair !== undefined) return { resource: pair, namespace: pickNamespace(rest.slice(1)), kubernetes: true };
  return { resource: getOwn(resourceNames, first) ?? first, namespace: pickNamespace(rest), kubernetes: true };
}

/** `/registry/<group>/<resource>/[<namespace>/]<name>` */
function parseCustomResource(group: string, [resource = '', ...rest]: readonly string[]): KeyScope {
  return { resource: `${resource}.${group}`, namespace: pickNamespace(rest), kubernetes: true };
}

/** Maps kubectl's resource names to storage paths where they differ. */
const storagePaths: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(resourceNames).map(([stored, name]) => [name, stored])),
  apiservices: 'apiregistration.k8s.io/apiservices',
  customresourcedefinitions: 'apiextensions.k8s.io/customresourcedefinitions',
};

/** kubectl's short names for the built-in resources. */
const shortNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cj: 'cronjobs',
    cm: 'configmaps',
    crd: 'customresourcedefinitions',
    crds: 'customresourcedefinitions',
    csr: 'certificatesigningrequests',
    deploy: 'deployments',
    ds: 'daemonsets',
    ep: 'endpoints',
    ev: 'events',
    hpa: 'horizontalpodautoscalers',
    ing: 'ingresses',
    ip: 'ipaddresses',
    limits: 'limitranges',
    netpol: 'networkpolicies',
    no: 'nodes',
    ns: 'namespaces',
    pc: 'priorityclasses',
    pdb: 'poddisruptionbudgets',
    po: 'pods',
    pv: 'persistentvolumes',
    pvc: 'persistentvolumeclaims',
    quota: 'resourcequotas',
    rc: 'replicationcontrollers',
    rs: 'replicasets',
    sa: 'serviceaccounts',
    sc: 'storageclasses',
    sts: 'statefulsets',
    svc: 'services',
    vac: 'volumeattributesclasses',
  }),
);

/**
 * Expands user input into sorted key prefixes. The text is always a prefix itself. Input such as `deployments`,
 * `pods/shop` or `certificates.cert-manager.io` also selects that Kubernetes resource and namespace.
 */
export function expandKeyPrefixes(text: string): string[] {
  const [, word, group, namespace] = /^([a-z][a-z\d]*)(?:\.([a-z\d.-]+))?(?:\/([a-z\d-]+))?$/.exec(text) ?? [];
  if (word === undefined) return [text];
  const name = (!group?.includes('.') && shortNames.get(word)) || word;
  const builtInPath = Object.hasOwn(storagePaths, name) ? storagePaths[name] : name;
  // Groups without a dot, such as `apps`, are built in and do not appear in the key.
  const resource = group?.includes('.') ? `${group}/${name}` : builtInPath;
  const path = namespace === undefined ? `${resource}/` : `${resource}/${namespace}/`;
  return [...kubernetesPrefixes.map((prefix) => prefix + path), text].toSorted();
}

/** Works with any API server prefix. */
export const isSecretKey = (key: Uint8Array): boolean =>
  Buffer.from(key.buffer, key.byteOffset, key.length).includes('/secrets/');

/** Returns undefined for cluster-scoped objects. */
const pickNamespace = (rest: readonly string[]): string | undefined => (rest.length > 1 ? rest[0] : undefined);

export const binaryKeysLabel = '(binary keys)';
// biome-ignore lint/suspicious/noControlCharactersInRegex: a key may be any bytes
const binaryPattern = /[\u0000-\u001f\ufffd]/;

/** Returns up to two leading directories, or the text before the first digit or separator if there is no slash. */
function findGroupPrefix(key: string): string {
  const parts = /^(\/?[^/]+\/)([^/]+\/)?/.exec(key);
  if (binaryPattern.test(parts?.[0] ?? key)) return binaryKeysLabel;
  if (parts) return parts[0];
  const word = /^[^\d\s:.#-]+/.exec(key)?.[0] ?? '';
  return word === key ? key : `${word}*`;
}

/** Returns printable text that `unescapeKey` turns back into the same key. Binary bytes are escaped as `\xff`. */
export function escapeKey(key: Uint8Array): string {
  const bytes = Buffer.from(key.buffer, key.byteOffset, key.length);
  const latin1 = bytes.toString('latin1');
  if (plainPattern.test(latin1)) return latin1;
  const text = decodeUtf8(key);
  if (clean(text) === text && bytes.equals(unescapeKey(text))) return text;
  return latin1.replace(/[^ -[\]-~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/** Printable ASCII except the backslash. */
const plainPattern = /^[ -[\]-~]*$/;

/** Parses a key typed by the user, in which `\xff` is one byte. */
export const unescapeKey = (text: string): Buffer =>
  Buffer.concat(text.split(/\\x([\da-f]{2})/).map((part, i) => Buffer.from(part, i % 2 === 1 ? 'hex' : 'utf8')));

export function hasBytePrefix(key: Uint8Array, prefix: Uint8Array): boolean {
  for (let i = 0; i < prefix.length; i += 1) if (key[i] !== prefix[i]) return false;
  return true;
}
