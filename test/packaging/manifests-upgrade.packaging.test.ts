import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../lab/wait.ts';
import packageJson from '../../package.json' with { type: 'json' };
import { kustomize } from '../manifests/kubectl.ts';
import { skipFor } from '../skips.ts';
import { type ApiServer, findApiServerSkipReason, startApiServer } from './tools/api-server.ts';

const skipReason = await findApiServerSkipReason();
let server: ApiServer;

beforeAll(async () => {
  if (skipReason !== undefined) return;
  server = await startApiServer();
  await server.kubectl('create', 'namespace', 'cattle-dashboards');
  await server.kubectl('apply', '--filename', 'test/fixtures/manifests/any-prometheus-operator.yaml');
  // kubectl fails if a definition has no status yet.
  await eventually(() => server.kubectl('wait', '--for=condition=Established', 'crd', '--all'));
});
afterAll(async () => server?.stop());

const released = `test/released/${packageJson.version}/manifests`;
const overlays = globSync('**/kustomization.yaml', { cwd: released })
  .filter((path) => !path.endsWith('base/kustomization.yaml'))
  .filter((path) => /^kind: Kustomization$/m.test(readFileSync(join(released, path), 'utf8')));

/** The paths that the docs tell users to apply. */
const paths = ['etcdoc.yaml', ...overlays.sort().map(dirname)];

describe('kubectl apply over the last release', skipFor(skipReason), () => {
  test('the current manifests pass strict validation', async () => {
    const texts = await Promise.all(paths.map((path) => render(join('manifests', path))));
    const documents = new Set(texts.flatMap((text) => text.split(/^---\n/m)));
    const validate = (text: string) => runKubectl('create', text, '--validate=strict', '--dry-run=server');
    const all = [...documents].join('---\n');
    expect(await validate(all)).toContain('daemonset.apps/etcdoc created');
    await expect(validate(all.replace('hostNetwork:', 'hostNetwrok:'))).rejects.toThrow(/unknown field/);
  });

  test.each(paths)('%s ends up like a fresh install', async (path) => {
    const current = await render(join('manifests', path));
    const fresh = await apply(current);
    await remove(fresh);
    const before = await apply(await render(join(released, path)));
    const after = await apply(current);
    expect(after).toEqual(fresh);
    expect(after.map(identify), 'no object is left behind').toEqual(expect.arrayContaining(before.map(identify)));
    await remove(after);
  });
});

async function render(path: string): Promise<string> {
  return path.endsWith('.yaml') ? readFileSync(path, 'utf8') : kustomize(path);
}

type Stored = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { annotations?: Record<string, string> } & Record<string, unknown>;
};

const identify = ({ kind, metadata }: Stored): string => `${kind} ${metadata.namespace}/${metadata.name}`;

/** Applies manifests and returns the objects as the server stores them, without its counters and timestamps. */
async function apply(manifests: string): Promise<readonly Stored[]> {
  // Parsing the server's OpenAPI documents takes most of kubectl's time. It has the same merge keys built in.
  const flags = ['--validate=false', '--openapi-patch=false', '--output=json'];
  const { items } = JSON.parse(await runKubectl('apply', manifests, ...flags));
  return (items as Stored[]).map(({ metadata, ...rest }) => {
    const { uid, resourceVersion, creationTimestamp, generation, managedFields, annotations, ...kept } = metadata;
    const { 'deprecated.daemonset.template.generation': counter, ...stable } = annotations ?? {};
    return { ...rest, metadata: { ...kept, annotations: stable } };
  });
}

async function remove(items: readonly Stored[]): Promise<void> {
  for (const { apiVersion, kind, metadata } of items) {
    const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
    await server.deletePath(`${group}${scope}/${kind.toLowerCase().replace(/y$/, 'ie')}s/${metadata.name}`);
  }
}

function runKubectl(verb: string, manifests: string, ...flags: readonly string[]): Promise<string> {
  const file = join(server.directory, 'manifests.yaml');
  writeFileSync(file, manifests);
  return server.kubectl(verb, '--filename', file, ...flags);
}
