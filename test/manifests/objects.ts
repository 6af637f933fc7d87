import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';

const root = join(import.meta.dirname, '../..');

/** The fields that all Kubernetes objects have in common. */
export type KubernetesObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly labels?: Record<string, string> };
};

export const readText = (file: string): string => readFileSync(join(root, file), 'utf8');

/** Parses a multi-document YAML text. */
export const parseObjects = (text: string): readonly KubernetesObject[] => loadAll(text) as KubernetesObject[];

/** Returns the object of this kind. Throws unless there is exactly one. */
export function getOnlyObject<T = KubernetesObject>(objects: readonly KubernetesObject[], kind: string): T {
  const found = objects.filter((object) => object.kind === kind);
  if (found.length !== 1) throw new Error(`expected one ${kind}, found ${found.length}`);
  return found[0] as T;
}
