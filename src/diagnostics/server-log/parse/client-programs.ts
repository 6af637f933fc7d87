/** A program that runs or uses etcd. */
export type ClientProgram = {
  readonly name: string;
  /** Matches the name of its process, container or log file. */
  readonly label?: RegExp | undefined;
  /** Matches lines that only this program logs. */
  readonly signature: RegExp;
  /** Where etcd's own log is. */
  readonly etcdLog: string;
  /** It sets up or runs etcd, so each of its exits counts, whatever the reason. */
  readonly managesEtcd?: true | undefined;
  /** Matches the start of a last line that has no fatal level. */
  readonly lastWords?: RegExp | undefined;
  /** etcd is its child process, so an etcd that serves clients shows that it runs. */
  readonly isParent?: true | undefined;
  /** A person runs it. Its output has no log format, and its failure does not show that etcd is down. */
  readonly isTool?: true | undefined;
};

const podLog = 'in /var/log/pods/kube-system_etcd-*/etcd/';
const serviceLog = 'on the etcd hosts: journalctl -u etcd, or the log of its container';

/** The first match wins. K3s comes before the API server, which it embeds. */
export const clientPrograms: readonly ClientProgram[] = [
  {
    name: 'RKE2',
    label: /^rke2(?:-server)?(?:$|\.)/,
    signature: /Starting rke2|\/v1-rke2\/|Pod for etcd|(?:=fatal|^FATA).{0,999}\/rancher\/rke2\//,
    etcdLog: `${podLog} on a server node`,
    managesEtcd: true,
  },
  {
    name: 'K3s',
    label: /^k3s(?:-server)?(?:$|\.)|^k3d-.*-server-\d/,
    signature: /Starting k3s|\/v1-k3s\/|(?:=fatal|^FATA).{0,999}\/rancher\/k3s\//,
    etcdLog: 'part of the log of a server with embedded etcd: journalctl -u k3s',
    managesEtcd: true,
  },
  {
    name: 'K3s or RKE2',
    signature:
      /Managed etcd cluster|Connected to etcd v|Defragmenting etcd database|data store connection|test etcd connection|starting kubernetes: |preparing server: |reconcile with (?:local datastore|temporary etcd)|learner management|-k3s\d\/|etcd cluster join failed/i,
    etcdLog: `in journalctl -u k3s on K3s, and ${podLog} on RKE2`,
    managesEtcd: true,
  },
  {
    name: 'k0s',
    label: /^k0s(?:controller)?(?:$|\.)/,
    signature: / component=etcd\b/,
    etcdLog: 'part of the log of a controller: journalctl -u k0scontroller',
    managesEtcd: true,
    lastWords: /^Error: /,
    isParent: true,
  },
  {
    name: 'MicroShift',
    label: /^microshift(?:$|\.)/,
    signature: /MICROSHIFT STARTING/,
    etcdLog: 'in journalctl -u microshift-etcd.scope',
    managesEtcd: true,
    isParent: true,
  },
  {
    name: 'etcd-manager',
    label: /etcd-manager/,
    signature:
      / etcdprocess\.go:\d|starting controller iteration|etcd cluster reconciliation loop|\] .{0,99}etcd-manager-(?:ca|server)/,
    etcdLog: 'in /var/log/etcd.log on a control-plane node',
    managesEtcd: true,
    isParent: true,
  },
  {
    name: 'the API server',
    label: /kube-apiserver(?!-operator)/,
    signature:
      /apiserver received an error|external host was not specified|storage (?:factory|backend)|admission controller\(s\)| (?:cacher|storage_decorator)\.go:\d|^Trace\[\d/,
    etcdLog: `${podLog} on a control-plane node, or in journalctl -u etcd on an external etcd host`,
  },
  {
    name: 'Patroni',
    label: /patroni|spilo/,
    signature: /list of machines|waiting on etcd|new etcd server|Lock owner: |\bDCS\b|\bpatroni[./]|Request to server /,
    etcdLog: serviceLog,
  },
  {
    name: 'kubeadm',
    signature: /^(?:error: )?error execution phase |^\[(?:check-etcd|upgrade\/etcd)\] /,
    etcdLog: `${podLog} on a control-plane node`,
    managesEtcd: true,
    lastWords: /^(?:error: )?(?=error execution phase )/,
    isTool: true,
  },
  {
    name: 'RKE',
    signature: /Running RKE version|\[etcd\] (?:Failed to bring up|Building up) [Ee]tcd [Pp]lane/,
    etcdLog: 'on the etcd hosts: docker logs etcd',
    managesEtcd: true,
    isTool: true,
  },
  {
    name: 'etcdadm',
    label: /^etcdadm$/,
    signature: /\/etcdadm\/cmd/,
    etcdLog: serviceLog,
    managesEtcd: true,
    isTool: true,
  },
  {
    name: 'etcdctl',
    signature: /\bETCDCTL_[A-Z]|\/etcdctl\/|failed to commit proposal/,
    etcdLog: serviceLog,
    isTool: true,
  },
  { name: 'etcdutl', signature: /\betcdutl\//, etcdLog: serviceLog, isTool: true },
];

export const unknownClient: ClientProgram = { name: 'an etcd client', signature: /^/, etcdLog: serviceLog };

const byName = new Map<string | undefined, ClientProgram>(clientPrograms.map((program) => [program.name, program]));

export const findClientProgram = (name: string | undefined): ClientProgram | undefined => byName.get(name);

/** The errors of any other program could be about another etcd. */
export const isKnownClient = (name: string | undefined): boolean => byName.has(name);

/** A program logs this once its start has succeeded. */
export const clientReady =
  /(?:k3s|rke2) is up and running|MICROSHIFT READY|Serving securely on \S{0,45}443|control-plane has initialized successfully|node has joined the cluster|Finished building Kubernetes cluster/;

/** A client logs this once it has connected, so its earlier errors were part of a normal start. */
export const clientConnected = new RegExp(
  `data store connection OK|ETCD server is now running|Connection to etcd is ready|${clientReady.source}`,
);
