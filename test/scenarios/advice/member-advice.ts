import { delimiter, dirname } from 'node:path';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import { resolveEtcdBinary } from '../../../lab/servers/binaries.ts';
import { eventually } from '../../../lab/wait.ts';
import type { Cause, CauseId } from '../../../src/model/view/cause.ts';
import { getCommand } from '../../model/steps.ts';
import type { Watch } from '../watch.ts';

/** Waits until the view reports this cause, and returns it. */
export async function waitForCause(watched: Watch, id: CauseId): Promise<Cause> {
  const { causes } = await watched.untilView(id, (view) => view.causes.some(({ cause }) => cause === id));
  return causes.find(({ cause }) => cause === id) as Cause;
}

/** Returns the first of the cause's suggested commands that contains `text`. */
export const findSuggestedCommand = ({ next }: Cause, text: string): string =>
  next.map(getCommand).find((command) => command?.includes(text)) ?? `no command with ${text}`;

/**
 * Repeats a command until it succeeds, and returns its stdout. etcd rejects a membership change until its peers have
 * been connected for five seconds.
 */
export async function runUntilSuccess({ options }: LabCluster, command: string): Promise<string> {
  const { etcdctl } = await resolveEtcdBinary(options.version ?? '3.4');
  const env = { PATH: [dirname(etcdctl), process.env.PATH].join(delimiter) };
  const run = async () => {
    const { code, stdout } = await runShellLine(command, env);
    return code === 0 ? stdout : undefined;
  };
  return eventually(run, { label: command, intervalMs: 500 });
}
