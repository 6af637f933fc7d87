import { type DistributionId, distributions as rows } from '../../../model/commands/distributions.ts';
import { type Distribution, notEtcd, placeAt } from '../candidate.ts';
import { type ClientPair, pairAt } from '../client-pairs.ts';
import { readFlags, splitWords } from '../command-line.ts';
import { effectiveSettings, evaluateRead } from '../evaluate-settings.ts';
import { type HostFiles, isThere } from '../host-files.ts';

/** Canonical Kubernetes: a file with the arguments of etcd, one per line. */
export const canonicalK8s = snap({
  id: 'k8s-snap',
  args: '/var/snap/k8s/common/args',
  data: '/var/snap/k8s/current',
  common: '/var/snap/k8s/common',
  dqlite: '/var/snap/k8s/common/args/k8s-dqlite',
  pairs: [pairAt('/etc/kubernetes/pki/apiserver-etcd-client')],
});

/** MicroK8s: it uses dqlite, unless it is old or configured for etcd. */
export const microk8s = snap({
  id: 'microk8s',
  args: '/var/snap/microk8s/current/args',
  data: '/var/snap/microk8s/current',
  common: '/var/snap/microk8s/common',
  dqlite: '/var/snap/microk8s/current/var/kubernetes/backend',
  pairs: [],
});

type SnapRow = {
  readonly id: DistributionId;
  readonly args: string;
  /** The values of SNAP_DATA and SNAP_COMMON. */
  readonly data: string;
  readonly common: string;
  /** A path that exists when dqlite is used. */
  readonly dqlite: string;
  readonly pairs: readonly ClientPair[];
};

function snap(row: SnapRow): Distribution {
  return {
    id: row.id,
    look: (host) => {
      const path = `${row.args}/etcd`;
      if (usesDqlite(host, row))
        return [{ path, outcome: notEtcd(`${rows[row.id].name} uses dqlite instead of etcd`) }];
      return [
        placeAt(host, path, (text) =>
          evaluateRead(host, effectiveSettings(host, argumentsIn(text, row)), { pairs: row.pairs }),
        ),
      ];
    },
  };
}

/** The arguments of the API server decide, because old arguments of etcd remain after a change to dqlite. */
function usesDqlite(host: HostFiles, row: SnapRow): boolean {
  const servers = argumentsIn(host.text(`${row.args}/kube-apiserver`) ?? '', row)['etcd-servers'];
  if (servers !== undefined) return servers.startsWith('unix:');
  return isThere(host, row.dqlite) && !isThere(host, `${row.args}/etcd`);
}

function argumentsIn(text: string, { data, common }: SnapRow): Record<string, string> {
  const words = splitWords(text.replace(/^\s*#.*$/gm, ''));
  const variables: Readonly<Record<string, string>> = { SNAP_DATA: data, SNAP_COMMON: common };
  const expanded = words.map((word) =>
    word.replace(/\$\{?(SNAP_DATA|SNAP_COMMON)\}?/g, (_, variable: string) => variables[variable] ?? ''),
  );
  return readFlags(expanded);
}
