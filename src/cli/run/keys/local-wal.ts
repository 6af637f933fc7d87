import { UsageError } from '../../../text/errors.ts';
import { formatHelpCommand, pointToHelp } from '../../options/help-pointer.ts';
import { readConnectionPlan } from '../../options/read-connection.ts';

/** Finds the WAL or data directory that `top` reads, from the variables, the config file and discovery. */
export async function findLocalWalPath(): Promise<string> {
  const { plan } = await readConnectionPlan({}, { isEtcdOptional: true, needsOnlyMetrics: true });
  const known = plan.walDir ?? plan.dataDir;
  if (known !== undefined) return known;
  const { findLocalEtcd } = await import('../../../etcd/discovery/local-etcd.ts');
  const { endpoints, hostRoot, dialTimeoutMs: timeoutMs } = plan;
  const { found } = await findLocalEtcd({ endpoints, hostRoot, timeoutMs });
  const path = found.length === 1 ? (found[0]?.walDir ?? found[0]?.dataDir) : undefined;
  if (path !== undefined) return path;
  const problem = found.length > 1 ? 'this host has several members' : 'no data directory was found on this host';
  const hint = found.length > 1 ? 'pass the data directory of one' : "pass one, or run it as root on a member's host";
  throw pointToHelp(new UsageError('entries', problem, hint), formatHelpCommand('entries'));
}
