import type { EtcdBinary } from '../servers/binaries.ts';
export type Installation = {
  readonly dataDir: string;
  readonly powerOn: string;
  readonly listFiles: (settings: Record<string, string>, binary: EtcdBinary) => Record<string, string>;
};

const rke2Data = '/var/lib/rancher/rke2/server/db/etcd';

const toLines = (settings: Record<string, string>, format: (name: string, value: string) => string) =>
  Object.entries(settings)
    .map(([name, value]) => `${format(name, value)}\n`)
    .join('');

/** A config file has the TLS settings in two sections. */
function toConfigFile(settings: Record<string, string>): string {
  const sections = Map.groupBy(Object.entries(settings), ([name]) =>
    /-file|-cert-auth/.test(name) ? `${name.startsWith('peer-') ? 'peer' : 'client'}-transport-security:\n` : '',
  );
  const format = ([heading, entries]: [string, [string, string][]]) =>
    heading +
    toLines(
      Object.fromEntries(entries),
      (name, value) => `${heading ? `  ${name.replace(/^peer-/, '')}` : name}: ${value}`,
    );
  return [...sections].map(format).join('');
}

export const installations = {
  systemd: {
    dataDir: '/var/lib/etcd',
    powerOn: 'systemctl start etcd',
    listFiles: (settings, { etcd }) => ({
      '/etc/systemd/system/etcd.service': `[Service]\nEnvironmentFile=/etc/default/etcd\nExecStart=${etcd}\n`,
      '/etc/default/etcd': toLines(
        settings,
        (name, value) => `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}`,
      ),
    }),
  },
  kubeadm: {
    dataDir: '/var/lib/etcd',
    powerOn: 'setsid -f kubelet >> /var/lib/etcd.log 2>&1',
    listFiles: (settings, { version }) => ({
      '/etc/kubernetes/manifests/etcd.yaml': `spec:\n  containers:\n  - image: etcd:${version}-0\n    command:\n    - etcd\n${toLines(settings, (name, value) => `    - --${name}=${value}`)}`,
    }),
  },
  rke2: {
    dataDir: rke2Data,
    powerOn: 'systemctl start rke2-server',
    listFiles: (settings) => ({
      '/etc/rancher/rke2/config.yaml': 'server: https://10.77.0.99:9345\n',
      '/var/lib/rancher/rke2/server/token': 'lab\n',
      [`${rke2Data}/name`]: `${settings.name}\n`,
      [`${rke2Data}/config`]: toConfigFile(settings),
    }),
  },
} satisfies Record<string, Installation>;

/** Shell scripts that replace the programs that supervise etcd. etcd, etcdctl and etcdutl are real. */
export const fakeSupervisors = {
  systemctl: `
    case "$1" in
    stop) pkill -x supervise; pkill -x etcd; while pgrep -x etcd > /dev/null; do sleep 0.1; done ;;
    start) pgrep -x supervise > /dev/null || setsid -f supervise >> /var/lib/etcd.log 2>&1 ;;
    is-active) pgrep -x etcd > /dev/null ;;
    esac`,
  supervise: `
    set -a
    cd /var/lib
    if [ -e /etc/default/etcd ]; then . /etc/default/etcd; else ETCD_CONFIG_FILE=${rke2Data}/config; fi
    while :; do etcd; sleep 1; done`,
  // Like the kubelet, this restarts a crashed etcd from the manifest that it last read.
  kubelet: `
    cd /var/lib
    tick=0
    while sleep 0.5; do
      [ $((tick % 8)) = 0 ] && wanted=$(sed -n 's/^    - //p' /etc/kubernetes/manifests/etcd.yaml)
      tick=$((tick + 1))
      [ "$wanted" = "$running" ] && { [ -z "$wanted" ] || kill -0 $!; } && continue
      pkill -x etcd; wait
      running=$wanted
      $running &
    done`,
  'rke2-killall.sh': 'systemctl stop rke2-server',
  // Like RKE2, this restores with the hash check, an empty token and the old revision, and then waits for a write. Like
  // some RKE2 releases, it cannot open a .zip file.
  rke2: `
    set -e
    for flag; do case $flag in --cluster-reset-restore-path=*) file=\${flag#*=} ;; esac; done
    case $file in *.zip) exit 1 ;; esac
    old=${rke2Data}-old-$(date +%s)
    mv ${rke2Data} $old
    get() { sed -n "s/^$1: //p" $old/config; }
    url=$(get initial-advertise-peer-urls)
    etcdutl snapshot restore "$file" --data-dir ${rke2Data} --name "$(get name)" --initial-cluster-token= \\
      --initial-cluster "$(get name)=$url" --initial-advertise-peer-urls "$url"
    cp $old/config ${rke2Data}
    echo reset > ${rke2Data}/name
    etcd --config-file ${rke2Data}/config >> /var/lib/etcd.log 2>&1 &
    until etcdctl put rke2/apiaddresses '' 2>> /var/lib/reset.log; do sleep 0.5; done
    etcdctl del rke2/apiaddresses
    kill $!
    wait`,
};
