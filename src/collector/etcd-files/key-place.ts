/** Where a key belongs: a resource of Kubernetes and its namespace, or the first part of a key of somebody else. */
export type KeyPlace = {
  /** `pods`, `certificates.cert-manager.io`; for other keys what they begin with: `/service/postgres/`. */
  readonly resource: string;
  readonly namespace?: string | undefined;
  /** Whether it is a key of Kubernetes. */
  readonly kubernetes: boolean;
};

/** Where API servers keep their objects: by default, on OpenShift, and as `--etcd-prefix` is most often set. */
const kubernetesPrefixes = ['/registry/', '/kubernetes.io/', '/openshift.io/'];

/** Objects whose resource has another name in the key than in kubectl. */
const formerNames: Readonly<Record<string, string>> = {
  minions: 'nodes',
  'services/specs': 'services',
  'services/endpoints': 'endpoints',
};

/** Where this key belongs, by its text alone. */
export function placeOf(key: string): KeyPlace {
  const prefix = kubernetesPrefixes.find((one) => key.startsWith(one));
  if (prefix === undefined) return { resource: beginningOf(key), kubernetes: false };
  const [first = '', ...rest] = key.slice(prefix.length).split('/');
  if (first.includes('.') && rest.length > 1) return customPlace(first, rest);
  const pair = formerNames[`${first}/${rest[0]}`];
  if (pair !== undefined) return { resource: pair, namespace: namespaceOf(rest.slice(1)), kubernetes: true };
  return { resource: formerNames[first] ?? first, namespace: namespaceOf(rest), kubernetes: true };
}

/** `/registry/<group>/<resource>/[<namespace>/]<name>` */
function customPlace(group: string, [resource = '', ...rest]: readonly string[]): KeyPlace {
  return { resource: `${resource}.${group}`, namespace: namespaceOf(rest), kubernetes: true };
}

/** Resources whose keys do not begin with the name that kubectl has for them. */
const storedUnder: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(formerNames).map(([stored, name]) => [name, stored])),
  apiservices: 'apiregistration.k8s.io/apiservices',
  customresourcedefinitions: 'apiextensions.k8s.io/customresourcedefinitions',
  ingresses: 'ingress',
  replicationcontrollers: 'controllers',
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
 * What the keys begin with that a person means, in the order of keys. Any text stands for itself; a word such as `deployments`, `pods/shop` or
 * `certificates.cert-manager.io` also for that resource of Kubernetes, in that namespace.
 */
export function prefixesOf(text: string): string[] {
  const [, word, group, namespace] = /^([a-z][a-z\d]*)(?:\.([a-z\d.-]+))?(?:\/([a-z\d-]+))?$/.exec(text) ?? [];
  if (word === undefined) return [text];
  const name = (!group?.includes('.') && shortNames.get(word)) || word;
  const own = Object.hasOwn(storedUnder, name) ? storedUnder[name] : name;
  // Groups without a dot, such as `apps`, are Kubernetes' own, and do not stand in the key.
  const resource = group?.includes('.') ? `${group}/${name}` : own;
  const place = namespace === undefined ? `${resource}/` : `${resource}/${namespace}/`;
  return [...kubernetesPrefixes.map((prefix) => prefix + place), text].toSorted();
}

/** Whether a Secret is stored under this key, whatever prefix the API server was given. */
export const holdsSecret = (key: Uint8Array): boolean =>
  Buffer.from(key.buffer, key.byteOffset, key.length).includes('/secrets/');

/** What stands before the name; nothing for objects of the whole cluster. */
const namespaceOf = (rest: readonly string[]): string | undefined => (rest.length > 1 ? rest[0] : undefined);

/** The name of keys that are no text. */
export const binaryKeys = '(binary keys)';
// biome-ignore lint/suspicious/noControlCharactersInRegex: a key may be any bytes
const noText = /[\u0000-\u001f\ufffd]/;

/** Up to two parts of a path, without the last one; of a key without a slash what stands before its first digit or separator. */
function beginningOf(key: string): string {
  const parts = /^(\/?[^/]+\/)([^/]+\/)?/.exec(key);
  if (noText.test(parts?.[0] ?? key)) return binaryKeys;
  if (parts) return parts[0];
  const word = /^[^\d\s:.#-]+/.exec(key)?.[0] ?? '';
  return word === key ? key : `${word}*`;
}
