/** How a printed command is tested: it runs on a real cluster, or a shell only parses it for the given reason. */
type TestMode = 'run' | 'run where it is installed' | { readonly parseOnlyReason: string };

const needsHost = { parseOnlyReason: 'needs etcd as a service, a slow disk or another host' };
const needsKubernetes = { parseOnlyReason: 'needs a Kubernetes cluster of this distribution' };

/** Every program that a step can call. The test of printed commands runs a command only if this table allows it. */
export const programs: Readonly<Record<string, TestMode>> = {
  chronyc: needsHost,
  crictl: needsHost,
  df: 'run where it is installed',
  dmesg: needsHost,
  eksctl: needsKubernetes,
  etcdctl: 'run',
  etcdoc: 'run',
  etcdutl: 'run where it is installed',
  eval: 'run',
  getent: 'run where it is installed',
  iostat: needsHost,
  ip: needsHost,
  iptables: needsHost,
  journalctl: needsHost,
  k0s: needsKubernetes,
  k3s: needsKubernetes,
  k8s: needsKubernetes,
  kill: needsHost,
  kubeadm: needsKubernetes,
  kubectl: needsKubernetes,
  microk8s: needsKubernetes,
  ls: needsHost,
  mtr: needsHost,
  nft: needsHost,
  mv: needsKubernetes,
  nc: 'run where it is installed',
  oc: needsKubernetes,
  openssl: 'run where it is installed',
  pidstat: needsHost,
  ping: needsHost,
  ps: 'run where it is installed',
  rke2: needsKubernetes,
  'rke2-killall.sh': needsKubernetes,
  ss: 'run where it is installed',
  sudo: needsKubernetes,
  systemctl: needsHost,
  tail: needsHost,
  talosctl: needsKubernetes,
  timedatectl: needsHost,
  top: needsHost,
};

/** Standard tools that every host has. */
const standardTools = [
  'date',
  'echo',
  'grep',
  'head',
  'hostname',
  'mkdir',
  'sed',
  'sort',
  'stty',
  'tail',
  'trap',
  'uniq',
];

/** Lists the programs that a command calls on the host, except for standard tools. Calls inside a pod are ignored. */
export function listCalledPrograms(command: string): readonly string[] {
  const bare = command
    .replaceAll(/'[^']*'/g, "''")
    .replaceAll(/ -- .*$/g, '')
    .replaceAll(/password=\$\{.*?\)\}; /g, '');
  const calls = bare
    .split(/\|\|?|;|&&|\$\(/)
    .map((call) => call.trim().replace(/^["']?(?:[A-Z_]+=\S* )*(?:timeout \d+ )?/, ''));
  const called = calls.map((call) => (/^[\w./-]+/.exec(call)?.[0] ?? '').replace(/^.*\//, ''));
  return [...new Set(called)].filter((name) => name !== '' && !standardTools.includes(name));
}
