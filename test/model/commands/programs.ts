/** How a command is tried that calls a program: `run` on a real cluster as printed, else read by a shell, with the reason. */
type Followed = 'run' | 'run where it is installed' | { readonly onlyRead: string };

const noHost = { onlyRead: 'shows what no test machine has: etcd as a service, a slow disk, another host' };
const noKubernetes = { onlyRead: 'needs a Kubernetes of this distribution' };

/** Every program that a step can call. test/real/printed-commands.slow.test.ts goes by it. */
export const programs: Readonly<Record<string, Followed>> = {
  chronyc: noHost,
  crictl: noHost,
  df: 'run where it is installed',
  dmesg: noHost,
  eksctl: noKubernetes,
  etcdctl: 'run',
  etcdoc: 'run',
  etcdutl: 'run where it is installed',
  eval: 'run',
  getent: 'run where it is installed',
  iostat: noHost,
  ip: noHost,
  iptables: noHost,
  journalctl: noHost,
  k0s: noKubernetes,
  k3s: noKubernetes,
  k8s: noKubernetes,
  kill: noHost,
  kubeadm: noKubernetes,
  kubectl: noKubernetes,
  microk8s: noKubernetes,
  ls: noHost,
  mtr: noHost,
  nft: noHost,
  mv: noKubernetes,
  nc: 'run where it is installed',
  oc: noKubernetes,
  openssl: 'run where it is installed',
  pidstat: noHost,
  ping: noHost,
  ps: 'run where it is installed',
  rke2: noKubernetes,
  'rke2-killall.sh': noKubernetes,
  ss: 'run where it is installed',
  sudo: noKubernetes,
  systemctl: noHost,
  tail: noHost,
  talosctl: noKubernetes,
  timedatectl: noHost,
  top: noHost,
};

/** What any shell has beside them. */
const everywhere = ['date', 'grep', 'head', 'hostname', 'sed', 'sort', 'stty', 'tail', 'trap', 'uniq'];

/** The programs that a command calls on the host, without those that it calls in a pod. */
export function calledBy(command: string): readonly string[] {
  const bare = command
    .replaceAll(/'[^']*'/g, "''")
    .replaceAll(/ -- .*$/g, '')
    .replaceAll(/password=\$\{.*?\)\}; /g, '');
  const calls = bare
    .split(/\|\|?|;|&&|\$\(/)
    .map((call) => call.trim().replace(/^["']?(?:[A-Z_]+=\S* )*(?:timeout \d+ )?/, ''));
  const called = calls.map((call) => (/^[\w./-]+/.exec(call)?.[0] ?? '').replace(/^.*\//, ''));
  return [...new Set(called)].filter((name) => name !== '' && !everywhere.includes(name));
}
