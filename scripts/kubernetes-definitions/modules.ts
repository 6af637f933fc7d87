/** ★ The newest release of Kubernetes whose fields etcdoc knows by name. After a change: `npm run kubernetes-definitions`. */
export const newest = { minor: 37, patch: 4 } as const;

/** The first release whose modules have a version of their own. */
export const oldestMinor = 17;

/** The Go modules that the definitions are made from. Those of the API server's own kinds are read in every release, the others in the newest. */
export const modules = [
  { name: 'k8s.io/api', inEveryRelease: true },
  { name: 'k8s.io/apimachinery', inEveryRelease: true },
  { name: 'k8s.io/apiextensions-apiserver', inEveryRelease: false },
  { name: 'k8s.io/kube-aggregator', inEveryRelease: false },
] as const;

/** The version of the modules of Kubernetes 1.minor. */
export const versionOf = (minor: number): string => `v0.${minor}.${minor === newest.minor ? newest.patch : 0}`;

/** From the root of the project. */
export const definitionsFile = 'src/diagnostics/object/protobuf/definitions.json';
