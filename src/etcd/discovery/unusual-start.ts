import type { UnusualStart } from '../../model/sample/next-start.ts';
import { findSecrets } from '../../text/secrets.ts';
import { shortenAll } from '../../util/shorten.ts';
import type { EtcdServer } from './etcd-server.ts';
import type { HostFiles } from './host-files.ts';

/** Lists what a server is started with that most others are not. Returns undefined if there is nothing. */
export function findUnusualStart(host: HostFiles, { pid, settings }: EtcdServer): UnusualStart | undefined {
  const flags = Object.entries(settings).flatMap(([name, value]) => {
    const flag = `--${name}=${value}`;
    return value === '' || ordinaryFlag.test(flag) || defaults.has(flag) || !canShowSetting(name, value) ? [] : flag;
  });
  const environment = pid === undefined ? [] : (host.text(`/proc/${pid}/environ`)?.split('\0') ?? []);
  // Peer connections honor a proxy. Its URL can hold a password.
  const proxies = environment.flatMap((entry) => /^https?_proxy(?==.)/i.exec(entry)?.[0].concat(' set') ?? []);
  const runtime = environment.filter((entry) => /^GO(?:MAXPROCS|GC|MEMLIMIT)=\w{1,20}$/.test(entry));
  const connections = shortenAll([
    ...proxies,
    ...flags.filter((flag) => networkFlag.test(flag) || raftFlag.test(flag)),
  ]);
  const speed = shortenAll([...runtime, ...flags.filter((flag) => !networkFlag.test(flag))]);
  return connections.length + speed.length === 0 ? undefined : { connections, speed };
}

/** The name must say what kind of value it has, because any other setting can be a password or a token. */
export function canShowSetting(name: string, value: string): boolean {
  if (/pass|secret/.test(name)) return false;
  const isKnown = publicSetting.test(name) || /^(?:true|false)$/.test(value);
  return isKnown && !/[@?]/.test(value) && value.split(',').every((item) => findSecrets(item).length === 0);
}

const publicSetting =
  /^(?:name|version|metrics|logger|proxy)$|^(?:max|tls|log)-|-(?:urls|dir|file|bytes|count|entries|limit|interval|timeout|time|duration|ttl|retention|mode|type|gates|suites|allowed-cn|allowed-hostname)$/;

/** The identity, addresses and certificates of every member, and what the common installers set. */
const ordinaryFlag =
  /^--(?:initial-|(?:name|version|metrics|logger|log-outputs|enable-v2|socket-\S+|\S+-(?:urls|dir|cert-auth|notify-interval|corrupt-check)|\S*(?:cert|key|ca|config)-file)=)/;

/** The defaults of etcd, kubeadm, RKE2, k0s and Kubespray. */
const defaults = new Set([
  ...[100, 250, 500].map((ms) => `--heartbeat-interval=${ms}`),
  ...[1000, 5000].map((ms) => `--election-timeout=${ms}`),
  '--snapshot-count=10000',
  '--snapshot-count=100000',
  '--feature-gates=InitialCorruptCheck=true',
  '--log-level=info',
  '--proxy=off',
  '--enable-pprof=false',
  '--tls-min-version=TLS1.2',
]);

const networkFlag = /^--[\w-]*(?:tls|cipher|crl|allowed|keepalive|proxy|peer|raft-)/;
const raftFlag = /^--(?:heartbeat|election|pre-vote|force-new)/;
