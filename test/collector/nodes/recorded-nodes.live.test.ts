import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createFakeKubernetes } from '../../../lab/clients/kubernetes-nodes.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { setUpProgramOnCluster } from '../../scenarios/program-on-cluster.ts';

const started = setUpProgramOnCluster();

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
