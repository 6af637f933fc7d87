import { expect, test } from 'vitest';
import { makeWrites, sampleCluster } from '../../../lab/samples/samples.ts';
import { buildWriteFamilies } from '../../../src/report/metrics/view-families.ts';
import { makeView } from '../../model/causes/views.ts';

test('a label holds only the first segment of a key', () => {
  const writes = makeWrites(
    ['/sessions/token-1/', '/sessions/token-2/', 'pods'].map((resource) => ({ resource, puts: 2 })),
  );
  const view = makeView([0, 2].map((seconds) => ({ ...sampleCluster(seconds), writes })));
  const exposed = JSON.stringify(buildWriteFamilies(view.writes));
  expect(exposed).toContain('"/sessions/"');
  expect(exposed).toContain('"pods"');
  expect(exposed).not.toContain('token');
});
