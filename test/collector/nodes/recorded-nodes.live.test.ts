import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { createFakeKubernetes } from '../../../lab/clients/kubernetes-nodes.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { setUpProgramOnCluster } from '../../scenarios/program-on-cluster.ts';

const started = setUpProgramOnCluster();

/** The last release without node support. A shallow clone does not have this commit. */
const release = 'aac2c3fc';
const hasRelease = spawnSync('git', ['cat-file', '-e', release]).status === 0;

/** Records the cluster, in which one member has no node. */
async function record(
  file: string,
  flags: readonly string[] = [],
  variables: Record<string, string> = {},
): Promise<string> {
  const { cluster, env, directory } = started();
  await createFakeKubernetes(cluster).addNodes(cluster.members.slice(1).map(({ name }) => name));
  await runProgram(['record', file, '--duration', '3s', ...flags], { env: { ...env, ...variables }, cwd: directory });
  const text = readFileSync(join(directory, file), 'utf8');
  expect(text).toContain('"status"');
  return text;
}

test('the flag, its variable and its key in the config file keep nodes out of the samples', async () => {
  writeFileSync(join(started().directory, 'off.yaml'), 'etcd:\n  no_nodes: true\n');
  expect(await record('on.ndjson')).toContain('"node"');
  expect(await record('flag.ndjson', ['--no-nodes'])).not.toContain('"node');
  expect(await record('variable.ndjson', [], { ETCDOC_NO_NODES: 'true' })).not.toContain('"node');
  expect(await record('config.ndjson', ['--config', 'off.yaml'])).not.toContain('"node');
});

test.runIf(hasRelease)('a recording with nodes opens in the release that predates node support', async () => {
  const { directory } = started();
  const text = await record('new.ndjson');
  for (const field of ['"node"', '"nodeProblem"']) expect(text).toContain(field);
  execFileSync('git', ['archive', '-o', join(directory, 'release.tar'), release, 'src', 'package.json']);
  execFileSync('tar', ['-xf', 'release.tar'], { cwd: directory });
  symlinkSync(resolve('node_modules'), join(directory, 'node_modules'));
  const check = ['src/cli/main.ts', 'check', '--replay', 'new.ndjson', '-o', 'json'];
  const { stdout, stderr } = spawnSync(process.execPath, check, { cwd: directory, encoding: 'utf8' });
  expect(stderr).toBe('');
  expect(JSON.parse(stdout).members).toHaveLength(3);
});
