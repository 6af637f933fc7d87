/**
 * The newest Kubernetes release whose field names etcdoc knows. After a change, run `npm run kubernetes-definitions`.
 */
export const newestRelease = { minor: 37, patch: 4 } as const;

/** The first release with versioned Go modules. */
export const oldestMinor = 17;

/** The modules of the API server's built-in kinds are read for every release, the others only for the newest. */
export const modules = [
  { name: 'k8s.io/api', inEveryRelease: true },
  { name: 'k8s.io/apimachinery', inEveryRelease: true },
  { name: 'k8s.io/apiextensions-apiserver', inEveryRelease: false },
  { name: 'k8s.io/kube-aggregator', inEveryRelease: false },
] as const;

/** Returns the Go module version for Kubernetes 1.minor. */
export const toModuleVersion = (minor: number): string =>
  `v0.${minor}.${minor === newestRelease.minor ? newestRelease.patch : 0}`;

/** Relative to the repository root. */
export const definitionsFile = 'src/tools/diagnostics/object/protobuf/definitions.json';
