import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { kustomize } from '../manifests/kubectl.ts';
import { releaseCommits } from '../released/commits.ts';
import { type ApiServer, apiServerMissing, startApiServer } from './api-server.ts';

const missing = await apiServerMissing();
let server: ApiServer;

beforeAll(async () => {
  if (missing !== undefined) return;
  server = await startApiServer();
  await server.kubectl('create', 'namespace', 'cattle-dashboards');
  await server.kubectl('apply', '--filename', 'test/fixtures/manifests/any-prometheus-operator.yaml');
  await server.kubectl('wait', '--for=condition=Established', 'crd', '--all');
});
afterAll(async () => server?.stop());

/** What the pages say to apply, by its earlier text: some folders stand for others, and some did not change between two releases. */
const upgrades = new Map<string, readonly [from: string, to: string]>();
for (const commit of releaseCommits) {
  const released = `test/released/${commit}/manifests`;
  const add = (path: string, text: string) => {
    if (!upgrades.has(text)) upgrades.set(text, [join(released, path), join('manifests', path)]);
  };
  add('etcdoc.yaml', readFileSync(join(released, 'etcdoc.yaml'), 'utf8'));
  for (const path of readdirSync(released, { recursive: true, encoding: 'utf8' }).sort()) {
    if (!path.endsWith('/kustomization.yaml') || path.endsWith('base/kustomization.yaml')) continue;
    if (!/^kind: Kustomization$/m.test(readFileSync(join(released, path), 'utf8'))) continue;
    add(dirname(path), await kustomize(join(released, dirname(path))));
  }
}
const kubectl = (verb: string, path: string, ...flags: readonly string[]) =>
  server.kubectl(verb, path.endsWith('.yaml') ? '--filename' : '--kustomize', path, ...flags);

describe.skipIf(missing !== undefined)('kubectl apply over an earlier release', () => {
  test.each([...upgrades.values()])('%s becomes what a new install of %s is', async (from, to) => {
    await kubectl('apply', to);
    const fresh = await objectsOf(to);
    await kubectl('delete', to);
    const before = (await kubectl('apply', from, '--output=name')).split('\n');
    const after = (await kubectl('apply', to, '--output=name')).split('\n');
    expect(await objectsOf(to)).toEqual(fresh);
    expect(
      before.filter((name) => !after.includes(name)),
      'what is left behind',
    ).toEqual([]);
    await kubectl('delete', to);
  });
});

type Stored = { readonly metadata: { annotations?: Record<string, string> } & Record<string, unknown> };

/** The objects as the server keeps them, without what it counts and dates. */
async function objectsOf(path: string): Promise<readonly Stored[]> {
  const { items } = JSON.parse(await kubectl('get', path, '--output=json'));
  return (items as Stored[]).map(({ metadata, ...rest }) => {
    const { uid, resourceVersion, creationTimestamp, generation, managedFields, annotations, ...kept } = metadata;
    const { 'deprecated.daemonset.template.generation': counted, ...said } = annotations ?? {};
    return { ...rest, metadata: { ...kept, annotations: said } };
  });
}
