import { expect, test } from 'vitest';
import { generateManifests } from '../../scripts/manifests/files.ts';
import { parseObjects, readText } from './objects.ts';

test.each(Object.entries(generateManifests()))('manifests/%s matches the output of npm run generate', (path, text) => {
  const written = readText(`manifests/${path}`);
  // The formatter changes quotes and line breaks, so objects are compared.
  // Only etcdoc.yaml, whose comments matter, is compared as text.
  if (path === 'etcdoc.yaml') expect(written).toBe(text);
  else expect(parseObjects(written)).toEqual(parseObjects(text));
});
