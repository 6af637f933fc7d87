# The etcdoc config file. Every key is commented out, so the defaults apply.
# To set a key, uncomment its line and the line of its section. Flags and environment variables take precedence: see etcdoc(1).
#
# This file is world-readable. Do not put passwords in it.

#etcd:
#  # comma-separated client URLs; one is enough to find all members
#  endpoints: "URLS"
#  # CA that signed the server certificates
#  ca_file: "FILE"
#  # client certificate
#  cert_file: "FILE"
#  # key of the client certificate
#  key_file: "FILE"
#  # user name; prompts for the password on a terminal
#  user: "NAME[:PASSWORD]"
#  # password; ETCDCTL_PASSWORD keeps it out of ps
#  password: "PASSWORD"
#  # find endpoints by DNS SRV records
#  discovery_srv: "DOMAIN"
#  # suffix of the SRV service name
#  discovery_srv_name: "NAME"
#  # skip verification of server certificates
#  insecure_skip_tls_verify: false
#  # connection timeout (2s)
#  dial_timeout: "2s"
#  # request timeout (5s)
#  command_timeout: "5s"
#  # metrics URLs, if they cannot be derived
#  metrics_urls: "URLS"
#  # port of etcdoc serve on the members' hosts, which relays unreachable metrics (8080; 0 disables)
#  daemon_port: "8080"
#  # CA of the daemons' certificates; without it, plain HTTP is used
#  daemon_ca_file: "FILE"
#  # bearer token for the daemons; sent unencrypted without --daemon-cacert
#  daemon_token_file: "FILE"
#  # read the members' metrics through Kubernetes; needs no access to etcd
#  kubeconfig: "FILE"
#  # kubeconfig context; defaults to the current one
#  context: "NAME"
#  # do not read unreachable metrics with the distribution's kubeconfig
#  no_kubeconfig: false
#  # where the host's / is mounted, for discovery
#  host_root: "DIR"
#  # data directory of the local member, to see writers; discovered by default
#  data_dir: "DIR"
#  # WAL directory, if etcd uses --wal-dir; discovered by default
#  wal_dir: "DIR"
#  # query only the given endpoints
#  no_expand: false
#  # do not read Kubernetes nodes
#  no_nodes: false

#drain:
#  # accept a refusal that names this reason, such as volatile-storage
#  ignore: "REASON"

#serve:
#  # local on a member's host, which enables --boot-wait; cluster elsewhere (local)
#  scope: "local"
#  # address for /health, /metrics and the other pages (0.0.0.0:8080)
#  listen: "0.0.0.0:8080"
#  # time between samples, at least 0.5 (15)
#  interval: "15"
#  # window for rates and percentiles (60)
#  window: "60"
#  # json, logfmt or text (json)
#  log_format: "json"
#  # repeat interval for alerts (5m)
#  repeat: "5m"
#  # interval of heartbeat lines (1h)
#  heartbeat: "1h"
#  # how long to wait for the local etcd after a boot before alerting (3m)
#  boot_wait: "3m"
#  # alert rule set, as for check (etcdoc)
#  rules: "etcdoc"
#  # print the check report at this interval (default: never)
#  report_every: "TIME"
#  # false: do not serve /metrics
#  metrics: true
#  # certificate for serving HTTPS
#  tls_cert_file: "FILE"
#  # key for serving HTTPS
#  tls_key_file: "FILE"
#  # bearer token required for all pages except /livez, /readyz and /runbooks
#  token_file: "FILE"
#  # DNS name of the members' hosts, which can then read /member even without a member list
#  peers: "NAME"
#  # read unreachable metrics through Kubernetes, with the distribution's kubeconfig
#  port_forward: false
#  # alert if this directory has no recent snapshot; discovered on K3s and RKE2
#  backups: "DIR"
#  # page that alerts link to; defaults to this daemon's /runbooks
#  runbook_url: "URL"

#logging:
#  # lowest level to print: debug, info, warn, error
#  level: debug

# To send alerts to kubernetes_events, alertmanager, webhook, add keys under serve:. See docs/reference/config.md.

# Warning and critical thresholds, in seconds, bytes or ratios.
# For other metrics, alert delays and custom metrics, see docs/reference/config.md.
#thresholds:
#  metrics:
#    walFsyncP99: { warning: 0.01, critical: 0.5 }  # 10 ms, 500 ms
#    backendCommitP99: { warning: 0.025, critical: 0.25 }  # 25 ms, 250 ms
#    raftIndexLag: { warning: 1000, critical: 5000 }  # 1k, 5k
#    standstillSeconds: { critical: 3 }  # 3 s
#    applyBacklog: { warning: 500, critical: 5000 }  # 500, 5k
#    applyLagSeconds: { critical: 3 }  # 3 s
#    revisionLag: { warning: 1000 }  # 1k
#    proposalsPending: { warning: 100, critical: 1000 }  # 100, 1k
#    proposalsFailedPerSecond: { warning: 0.1, critical: 5 }  # 0.1/s, 5/s
#    slowApplyPerSecond: { warning: 0.1 }  # 0.1/s
#    slowReadIndexPerSecond: { warning: 0.1 }  # 0.1/s
#    heartbeatFailuresPerSecond: { warning: 0.1 }  # 0.1/s
#    peerRttP99: { warning: 0.05, critical: 0.15 }  # 50 ms, 150 ms
#    quotaUsedRatio: { warning: 0.8, critical: 0.95 }  # 80%, 95%
#    grpcFailedRatio: { warning: 0.01, critical: 0.05 }  # 1%, 5%
#    grpcP99: { warning: 0.15, critical: 3 }  # 150 ms, 3 s
#    slowWatchers: { warning: 100 }  # 100
#    openFdsRatio: { warning: 0.8, critical: 0.95 }  # 80%, 95%
#    linearizableReadSeconds: { warning: 0.5, critical: 2 }  # 500 ms, 2 s

# The layout of etcdoc top. Press V in top to print these lines for the current layout.
#view:
#  interval: 2     # seconds between samples, at least 0.5
#  window: 60      # window for rates and p99, in seconds
#  sort: name      # sort members by name, health, role or a column
#  reverse: false  # true reverses the sort order
#  columns: {}     # true shows, false hides; default by width
#  chart: auto     # a chart or any metric; auto follows the current problem
#  scale: fixed    # visible scales charts to the visible values
#  layout: normal  # wide gives charts more room; compact hides them
#  panes: {}       # false hides a pane
#  header: true    # false shows one header line instead of two
#  events: all     # ongoing hides resolved events
#  color: auto     # auto, always, never, 16, 256
#  glyphs: auto    # auto, ascii, block, braille
