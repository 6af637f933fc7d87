import { getRancherRoot } from '../../../../model/commands/distributions.ts';
import type { RescueHost } from '../evidence.ts';
import { sh, startUnit, toShellPaths } from '../steps/shell.ts';

export type RancherServer = ReturnType<typeof describeRancherServer>;

/** The paths and the service of an RKE2 or K3s server. */
export function describeRancherServer(product: 'rke2' | 'k3s', host: RescueHost | undefined) {
  const unit = product === 'rke2' ? 'rke2-server' : 'k3s';
  const root = getRancherRoot(product, host?.dataDir);
  const isMoved = root !== getRancherRoot(product, undefined);
  const { binDir = '', config = `/etc/rancher/${product}/config.yaml` } = host?.rancher ?? {};
  const paths = { dataDir: `${root}/server/db/etcd` };
  // Stopping the RKE2 unit leaves etcd running.
  const killAll = (isMoved ? sh`RKE2_DATA_DIR=${root} ` : '') + sh`${`${binDir}rke2-killall.sh`}`;
  return {
    ...{ product, unit, root, isMoved, binDir, config, paths },
    /** A shell word, for a step that sets `paths`. */
    token: `${toShellPaths(paths).data.replace('$d', `\${d%/db/*}`)}/token`,
    scope: product === 'rke2' ? 'all pods' : undefined,
    stop: product === 'rke2' ? killAll : `systemctl stop ${unit}`,
    start: startUnit(unit, { reportsReadiness: true }),
  };
}
