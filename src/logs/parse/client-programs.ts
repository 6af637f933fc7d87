/** A program that runs or uses etcd. */
export type ClientProgram = {
  readonly name: string;
  /** Matches the name of its process, container or log file. */
  readonly label?: RegExp | undefined;
  /** Matches lines that only this program logs. */
  readonly signature: RegExp;
  /** Where etcd's own log is. */
  readonly etcdLog: string;
  /** It runs etcd, so each of its exits counts, whatever the reason. */
  readonly managesEtcd?: true | undefined;
  /** etcd is its child process, so an etcd that serves clients shows that it runs. */
  readonly isParent?: true | undefined;
  /** A person runs it. Its output has no log format, and its failure does not show that etcd is down. */
  readonly isTool?: true | undefined;
};

const podLog = 'in /var/log/pods/kube-system_etcd-*/etcd/';
const serviceLog = 'on the etcd hosts: journalctl -u etcd, or the log of its container';

/** The first match wins, so K3s precedes the API server in it. Each rule has its source in other-programs.test.ts. */
export const clientPrograms: readonly ClientProgram[] = [
  {
    name: 'RKE2',
    label: /^rke2(?:-server)?(?:$|\.)/,
    signature: /Starting rke2|Pod for etcd/,
    etcdLog: `${podLog} on a server node`,
    managesEtcd: true,
  },
  {
    name: 'K3s',
    label: /^k3s(?:-server)?(?:$|\.)|^k3d-.*-server-\d/,
    signature: /Starting k3s/,
    etcdLog: 'part of the log of a server with embedded etcd: journalctl -u k3s',
    managesEtcd: true,
  },
  {
    name: 'K3s or RKE2',
    signature:
      /Managed etcd cluster|data store connection|test etcd connection|starting kubernetes: |learner management|at RaftAppliedIndex=|temporary etcd|-k3s\d\/retry|etcd (?:cluster )?join failed/i,
    etcdLog: `in journalctl -u k3s on K3s, and ${podLog} on RKE2`,
    managesEtcd: true,
  },
  {
    name: 'k0s',
    label: /^k0s(?:controller)?(?:$|\.)/,
    signature: / component=etcd\b/,
    etcdLog: 'part of the log of a controller: journalctl -u k0scontroller',
    managesEtcd: true,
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
    signature: / etcdprocess\.go:\d|etcd cluster reconciliation loop/,
    etcdLog: 'in /var/log/etcd.log on a control-plane node',
    managesEtcd: true,
    isParent: true,
  },
  {
    name: 'the API server',
    label: /kube-apiserver(?!-operator)/,
    signature:
      /apiserver received an error|external host was not specified|creat\w+ storage (?:factory|backend)|^Trace\[\d/,
    etcdLog: `${podLog} on a control-plane node, or in journalctl -u etcd on an external etcd host`,
  },
  {
    name: 'Patroni',
    label: /patroni|spilo/,
    signature: /list of machines|waiting on etcd|DCS is not accessible|Request to server /,
    etcdLog: serviceLog,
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
export const clientReady = /(?:k3s|rke2) is up and running|MICROSHIFT READY|Serving securely on \S{0,45}443/;

/** A client logs this once it has connected, so its earlier errors were part of a normal start or join. */
export const clientConnected = new RegExp(
  `data store connection OK|ETCD server is now running|Connection to etcd is ready|Promoted learner |${clientReady.source}`,
);

/** K3s and RKE2 log their release at each start. An agent runs no etcd. */
export const rancherStart = /Starting (?:k3s|rke2) (?<role>agent|) ?(?<release>v\d[\w.+-]{1,40})/;
