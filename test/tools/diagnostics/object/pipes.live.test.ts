import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { load, loadAll } from 'js-yaml';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeEncryptedObject, encodeProtobufObject } from '../../../../lab/clients/kubernetes-object.ts';
import { startCluster } from '../../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../../lab/cluster/lab-cluster.ts';
import { resolveProgramCommand, runProgram } from '../../../../lab/program/program.ts';
import { openProgram } from '../../../../lab/terminal/program.ts';

const resolveFixture = (name: string) =>
  fileURLToPath(new URL(`../../../fixtures/kubernetes/${name}`, import.meta.url));
const planted = 'hunter2-planted';
const nodeKey = '/registry/minions/cp-1';
const secretKey = '/registry/secrets/shop/db';
const objects: Readonly<Record<string, Buffer>> = {
  '/registry/deployments/shop/web': readFileSync(resolveFixture('from-go/deployment.pb')),
  '/registry/example.com/widgets/cbor': readFileSync(resolveFixture('from-go/widget.cbor')),
  '/registry/example.com/widgets/json': readFileSync(resolveFixture('from-go/widget.json')),
  [nodeKey]: readFileSync(resolveFixture('objects/node-cp-1-ready.pb')),
};

let cluster: LabCluster;
beforeAll(async () => {
  cluster = await startCluster({ members: 1 });
  const others = {
    '/registry/configmaps/shop/encrypted': encodeEncryptedObject(40),
    [secretKey]: encodeProtobufObject({ kind: 'Secret', name: 'db', data: { password: planted } }),
  };
  for (const [key, value] of Object.entries({ ...objects, ...others })) await cluster.members[0]?.api.put(key, value);
});
afterAll(() => cluster?.stop());

/** Runs a shell command line as a user would type it. */
async function runShell(line: string): Promise<{ code: unknown; stdout: Buffer; text: string; stderr: string }> {
  const script = `program=("$@"); etcdoc() { "\${program[@]}" "$@"; }; ${line}`;
  const words = ['-c', script, 'bash', ...(await resolveProgramCommand())];
  const env = { PATH: process.env.PATH, HOME: '/nonexistent', ETCDCTL_ENDPOINTS: cluster.endpoints[0] };
  return new Promise((resolve) =>
    execFile('bash', words, { env, encoding: 'buffer' }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, text: stdout.toString(), stderr: stderr.toString() }),
    ),
  );
}

test.each(['', '--print-value-only', '-w json'])('reads the unmodified output of etcdctl get %s', async (flag) => {
  const one = await runShell(`etcdctl get ${nodeKey} ${flag} | etcdoc diagnose object -`);
  expect(load(one.text)).toMatchObject({ kind: 'Node', metadata: { name: 'cp-1' }, bytes: objects[nodeKey]?.length });
  expect(one.text).not.toContain('nodeInfo');

  const all = await runShell(`etcdctl get /registry/ --prefix ${flag} | etcdoc diagnose object - --show-value`);
  expect(loadAll(all.text)).toMatchObject([
    { encoding: 'encrypted' },
    { kind: 'Deployment', spec: { replicas: 0 } },
    { kind: 'Widget', spec: { ratio: 0.5 } },
    { kind: 'Widget', spec: { ratio: 0.5 } },
    { kind: 'Node', status: { nodeInfo: {} } },
    { kind: 'Secret' },
  ]);
  expect(all.text).not.toContain(planted);
  expect(all.text).not.toContain(btoa(planted));
});

test.each(Object.entries(objects))('%s round-trips through YAML byte for byte', async (key, value) => {
  const line = `etcdctl get ${key} | etcdoc diagnose object - --show-value | etcdoc diagnose object - --encode`;
  expect(await runShell(line)).toMatchObject({ code: 0, stderr: '', stdout: value });
});

test('a 64-bit integer keeps its precision in JSON', async () => {
  const { text } = await runShell(
    `etcdoc diagnose object - --file '${resolveFixture('from-go/widget.cbor')}' --show-value -o json`,
  );
  expect(text).toContain('"large": 9007199254740993');
});

test('refuses to encode the printed summary of a Secret', async () => {
  const line = `etcdctl get ${secretKey} | etcdoc diagnose object - --show-value | etcdoc diagnose object - --encode`;
  const { code, text, stderr } = await runShell(line);
  expect({ code, text }).toEqual({ code: 2, text: '' });
  expect(stderr).toMatch(/^etcdoc: standard input: it is a summary, not the whole object: .*\n$/);
});

test.each([
  [['object', 'nowhere.yaml', '--encode'], '--encode: cannot read nowhere.yaml: no such file, check the path'],
  [['object', '-', '--encode'], '--encode: standard input is empty'],
  [['object', '-', '--encoding', 'cbor'], '--encoding: it applies only with --encode: remove it, or add --encode'],
  [
    ['health', '--encode'],
    '--encode: it applies only to diagnose object: remove it, or run object (see etcdoc diagnose object --help)',
  ],
  [
    ['health', 'object', '-', '--encode'],
    '--encode: it takes one file and prints no report: use diagnose object FILE --encode',
  ],
])('diagnose %j fails with a one-line error', async (words, line) =>
  expect(await runProgram(['diagnose', ...words])).toEqual({ code: 2, stdout: '', stderr: `etcdoc: ${line}\n` }),
);

test('never writes the storage encoding to a terminal', async () => {
  const words = ['diagnose', 'object', resolveFixture('from-go/lease.yaml'), '--encode'];
  const terminal = await openProgram(words, { columns: 160 });
  try {
    expect((await terminal.exited).code).toBe(2);
    expect(terminal.screen()).toContain('etcdoc: --encode: standard output is a terminal: redirect it to a file');
  } finally {
    await terminal.close();
  }
});
