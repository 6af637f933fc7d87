import { type Outcome, unread } from './candidate.ts';
import type { HostFiles } from './host-files.ts';
import { type Mount, pathOnHost } from './mounts.ts';
import { listOf, readYaml, textOf, valueAt } from './yaml-values.ts';

type PodContainer = {
  /** Command and arguments; a shell script is one word. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The path on the host for a path in the container; the same path when nothing is mounted there. */
  readonly hostPath: (path: string) => string;
};

/** What the manifest of a static pod says of etcd, by its first container that has such a word; `otherwise` says that there is none. */
export function evaluatePod(
  host: HostFiles,
  path: string,
  { word: wanted, otherwise }: { readonly word: RegExp; readonly otherwise: string },
  evaluate: (container: PodContainer) => Outcome,
): Outcome {
  const read = readYaml(host, path);
  if (read.state !== 'value') return unread(path, read);
  const container = podContainers(read.value).find(({ words }) => words.some((word) => wanted.test(word)));
  return container === undefined ? { state: 'unusable', reason: `${path} ${otherwise}` } : evaluate(container);
}

export function podContainers(manifest: unknown): PodContainer[] {
  const volumes = new Map(textPairs(valueAt(manifest, 'spec', 'volumes'), ['name'], ['hostPath', 'path']));
  return listOf(valueAt(manifest, 'spec', 'containers')).map((container) => ({
    words: [...listOf(valueAt(container, 'command')), ...listOf(valueAt(container, 'args'))].flatMap(
      (word) => textOf(word) ?? [],
    ),
    environment: Object.fromEntries(textPairs(valueAt(container, 'env'), ['name'], ['value'])),
    hostPath: toHostPath(textPairs(valueAt(container, 'volumeMounts'), ['mountPath'], ['name']), volumes),
  }));
}

type TextPair = readonly [string, string];

/** Of each entry of a list the texts at two paths of keys; entries that lack one are left out. */
const textPairs = (list: unknown, one: readonly string[], other: readonly string[]): TextPair[] =>
  listOf(list).flatMap((entry): TextPair[] => {
    const [first, second] = [textOf(valueAt(entry, ...one)), textOf(valueAt(entry, ...other))];
    return first === undefined || second === undefined ? [] : [[first, second]];
  });

function toHostPath(mounts: readonly TextPair[], volumes: ReadonlyMap<string, string>): (path: string) => string {
  const known = mounts.flatMap(([inside, volume]): Mount[] => {
    const outside = volumes.get(volume);
    return outside === undefined ? [] : [[inside, outside]];
  });
  return (path) => pathOnHost(known, path) ?? path;
}
