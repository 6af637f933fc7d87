import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type TestContext } from 'vitest';
import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import { startLoad } from '../../lab/clients/load.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { moveLeader } from '../../lab/cluster/leadership.ts';
import { isRunning, type LabMember } from '../../lab/cluster/member.ts';
import type { ClusterOptions } from '../../lab/cluster/options.ts';
import { openProgram } from '../../lab/terminal/program.ts';
import type { TerminalOptions } from '../../lab/terminal/terminal.ts';
import type { CauseId } from '../../src/model/view/cause.ts';
import { retryUntilPassing, runJsonCheck, writeLenientConfig } from '../cli/check/run-check.ts';
import { buildConnectionFlags, runOnCluster } from '../scenarios/program.ts';

export const nodes = ['cp-1', 'cp-2', 'cp-3'] as const;
export const rke2Names = ['cp-1-1a2b3c4d', 'cp-2-5e6f7a8b', 'cp-3-9c0d1e2f'];

/** With `remote`, etcdoc finds no etcd on its host and therefore cannot read the WAL. */
export type ControlPlaneOptions = Pick<ClusterOptions, 'names' | 'version'> & { readonly remote?: boolean };

/** Starts three members under load, with the first as leader and a Kubernetes node for each. Stops after the test. */
export async function startControlPlane({ remote, ...options }: ControlPlaneOptions, { onTestFinished }: TestContext) {
  const cluster = await startCluster({ members: 3, names: nodes, electionMs: 3000, inMemory: true, ...options });
  onTestFinished(() => cluster.stop());
  const members = cluster.members as [LabMember, LabMember, LabMember];
  await moveLeader(cluster, members[0]);
  const load = startLoad(cluster, { putsPerSecond: 3, rangesPerSecond: 3, seconds: 600 });
  onTestFinished(async () => void (await load.stop()));
  const kubernetes = createFakeKubernetes(cluster);
  await kubernetes.addNodes(nodes);
  const kubelets = setInterval(() => {
    for (const [index, node] of nodes.entries())
      if (isRunning(members[index] as LabMember)) kubernetes.renewLease(node).catch(() => undefined);
  }, 3000);
  onTestFinished(() => clearInterval(kubelets));
  const emptyHost = join(cluster.directory, 'host');
  mkdirSync(emptyHost);
  const config = writeLenientConfig(cluster.directory);
  const localFlags = ['--config', config, ...(remote ? ['--host-root', emptyHost] : [])];
  const flags = [...buildConnectionFlags(cluster), ...localFlags];

  /** Opens `etcdoc top`. The returned function waits until each pattern matches a line of the screen. */
  const openScreen = async (size: TerminalOptions, ...extraFlags: string[]) => {
    const terminal = await openProgram(['top', ...flags, ...extraFlags], size);
    onTestFinished(() => terminal.close());
    return async (...patterns: readonly string[]): Promise<void> => {
      const hasAll = (screen: string) => patterns.every((pattern) => new RegExp(pattern, 'm').test(screen));
      await terminal.until(hasAll, patterns.join(', '), 180_000);
    };
  };
  /** Repeats `etcdoc check` until its exit code and its first cause are as expected. */
  const expectCheck = (expected: { exitCode: number; cause?: CauseId }, ...extraFlags: string[]) =>
    retryUntilPassing(async () => {
      const { exitCode, causes } = await runJsonCheck('-w', '1', ...flags, ...extraFlags);
      expect({ exitCode, cause: causes[0]?.cause }).toMatchObject(expected);
    });
  const check = (...extraFlags: string[]) => runOnCluster(cluster, 'check', ['-w', '1', ...localFlags, ...extraFlags]);
  return { cluster, members, kubernetes, config, flags, openScreen, expectCheck, check };
}
