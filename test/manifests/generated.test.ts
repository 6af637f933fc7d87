import { expect, test } from 'vitest';
import { generateManifests } from '../../scripts/manifests/files.ts';
import { parseObjects, readText } from './objects.ts';

test.each(Object.entries(generateManifests()))('manifests/%s matches the output of npm run generate', (path, text) => {
  const written = readText(`manifests/${path}`);
  // The formatter has its own view of quotes and of where a line ends; comments count where people wrote them.
  if (path === 'etcdoc.yaml') expect(written).toBe(text);
  else expect(parseObjects(written)).toEqual(parseObjects(text));
});
