import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { asSet, type Offered } from './offered.ts';

/** What others refer to by its value: patches, selectors, panels and silences. All else may change. */
const referredTo = [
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
const mappingsReferredTo = ['labels', 'matchLabels', 'selector'];
/** It is another one in each release. */
const versionLabel = 'app.kubernetes.io/version';

/** The files under manifests/ and systemd/, and what is named in them. */
export function manifests(root: string): Offered {
  const files = (folder: string) =>
    readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1));
  const objects = files('manifests').sort();
  return {
    files: asSet([...objects, ...files('systemd')]),
    names: Object.fromEntries(objects.map((file) => [file, namesIn(readFileSync(join(root, file), 'utf8'))])),
  };
}

function namesIn(text: string): Offered {
  const found: string[] = [];
  for (const one of loadAll(text)) collect(one, '', false, found);
  return asSet(found);
}

function collect(value: unknown, path: string, wanted: boolean, found: string[]): void {
  if (Array.isArray(value)) {
    for (const one of value) collect(one, path, wanted, found);
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, one] of Object.entries(value)) {
      const isReferredTo = wanted || referredTo.includes(key) || mappingsReferredTo.includes(key);
      if (key !== versionLabel) collect(one, path === '' ? key : `${path}.${key}`, isReferredTo, found);
    }
  } else if (wanted) {
    found.push(`${path}: ${value}`);
  }
}
