import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { type Contract, sortUnique } from './contract.ts';

/** Keys whose values users refer to in patches, selectors, panels and silences. Other values are free to change. */
const referencedKeys = [
  'alert',
  'apiVersion',
  'containerPort',
  'hostPath',
  'kind',
  'mountPath',
  'name',
  'namespace',
  'path',
  'port',
  'record',
  'severity',
  'targetPort',
  'uid',
];
const referencedMappings = ['labels', 'matchLabels', 'selector'];
/** This label differs in every release. */
const versionLabel = 'app.kubernetes.io/version';

/** Lists the files in manifests/ and systemd/, and the values in each manifest that users refer to. */
export function probeManifests(root: string): Contract {
  const listFiles = (folder: string) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1));
  const objects = listFiles('manifests').sort();
  return {
    files: sortUnique([...objects, ...listFiles('systemd')]),
    names: Object.fromEntries(
      objects.map((file) => [file, listReferencedValues(readFileSync(join(root, file), 'utf8'))]),
    ),
  };
}

function listReferencedValues(text: string): Contract {
  const found: string[] = [];
  for (const one of loadAll(text)) collectValues(one, '', false, found);
  return sortUnique(found);
}

function collectValues(value: unknown, path: string, wanted: boolean, found: string[]): void {
  if (Array.isArray(value)) {
    for (const one of value) collectValues(one, path, wanted, found);
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, one] of Object.entries(value)) {
      const isWanted = wanted || referencedKeys.includes(key) || referencedMappings.includes(key);
      if (key !== versionLabel) collectValues(one, path === '' ? key : `${path}.${key}`, isWanted, found);
    }
  } else if (wanted) {
    found.push(`${path}: ${value}`);
  }
}
