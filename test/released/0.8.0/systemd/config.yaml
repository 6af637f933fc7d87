# The config file of etcdoc, with the keys that it may have. All of them are commented out: what is not set keeps its default.
# To set a key, take the # away from its line and from that of its group. Flags and variables win over this file: see etcdoc(1).
#
# Every user of this host, that of the service too, may read this file: write no password here.

#etcd:
#  # comma list; any one finds the whole cluster
#  endpoints: "URLS"
#  # CA of the server certificates
#  ca_file: "FILE"
#  # client certificate
#  cert_file: "FILE"
#  # key of the client certificate
#  key_file: "FILE"
#  # user; asks for the password on a terminal
#  user: "NAME[:PASSWORD]"
#  # password; ETCDCTL_PASSWORD keeps it out of ps
#  password: "PASSWORD"
#  # find endpoints by DNS SRV records
#  discovery_srv: "DOMAIN"
#  # suffix of the SRV service name
#  discovery_srv_name: "NAME"
#  # do not verify server certificates
#  insecure_skip_tls_verify: false
#  # for a connection (2s)
#  dial_timeout: "2s"
#  # for an answer (5s)
#  command_timeout: "5s"
#  # only where they cannot be derived
#  metrics_urls: "URLS"
#  # where etcdoc serve on the members’ hosts gives the metrics that cannot be read from here (8080; 0: nowhere)
#  daemon_port: "8080"
#  # CA of the daemons’ certificates; without it they are asked by plain HTTP
#  daemon_ca_file: "FILE"
#  # bearer token that the daemons want; without --daemon-cacert it goes to them unencrypted
#  daemon_token_file: "FILE"
#  # where the host’s / is mounted, for discovery
#  host_root: "DIR"
#  # data directory of the member on this host, to see who writes; found by discovery
#  data_dir: "DIR"
#  # where its log is, when etcd has a --wal-dir; found by discovery
#  wal_dir: "DIR"
#  # ask only the endpoints given
#  no_expand: false
#  # do not read the nodes of Kubernetes
#  no_nodes: false

#serve:
#  # local: one of a daemon per member; cluster: the only one (local)
#  scope: "local"
#  # for /health, /metrics and the rest (0.0.0.0:8080)
#  listen: "0.0.0.0:8080"
#  # time between samples, 0.5 at least (15)
#  interval: "15"
#  # history behind rates and percentiles (60)
#  window: "60"
#  # json, logfmt or text (json)
#  log_format: "json"
#  # say again what lasts (5m)
#  repeat: "5m"
#  # a line also while all is well (1h)
#  heartbeat: "1h"
#  # after a boot of this host, wait so long for its etcd before an alert (3m)
#  boot_wait: "3m"
#  # whose rules judge, as for check (etcdoc)
#  rules: "etcdoc"
#  # print the report of check this often (never)
#  report_every: "TIME"
#  # false: do not serve /metrics
#  metrics: true
#  # certificate to serve HTTPS with
#  tls_cert_file: "FILE"
#  # its key
#  tls_key_file: "FILE"
#  # bearer token that every page but /livez and /readyz asks for
#  token_file: "FILE"
#  # name that stands for the hosts of all daemons: only one then speaks for the cluster without a member list too
#  peers: "NAME"

#logging:
#  # lines below it are not printed: debug, info, warn, error
#  level: debug

# Alerts can also go to kubernetes_events, alertmanager, webhook: keys under serve:, see daemon.md in the documentation.

# When a number is a warning, and when it is critical: in seconds, bytes and parts of one.
# For limits on other metrics, waiting times and metrics of your own see limits.md in the documentation.
#thresholds:
#  metrics:
#    walFsyncP99: { warning: 0.01, critical: 0.5 }  # 10 ms, 500 ms
#    backendCommitP99: { warning: 0.025, critical: 0.25 }  # 25 ms, 250 ms
#    raftIndexLag: { warning: 1000, critical: 5000 }  # 1k, 5k
#    standstillSeconds: { critical: 3 }  # 3 s
#    applyBacklog: { warning: 500, critical: 5000 }  # 500, 5k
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

# The screen of etcdoc top: its key V prints these lines as the screen is at that moment.
#view:
#  interval: 2     # seconds between samples, 0.5 at least
#  window: 60      # seconds of history behind rates and p99
#  sort: name      # members by name, health, role or a column
#  reverse: false  # true: that order the other way round
#  columns: {}     # true: always shown; false: never; else by width
#  chart: auto     # a chart or any metric; auto: what shows the trouble
#  scale: fixed    # visible: charts fit what they show
#  layout: normal  # wide: more chart; compact: no charts
#  panes: {}       # false: hidden
#  header: true    # false: one line instead of two
#  events: all     # ongoing: without what is over
#  color: auto     # auto, always, never, 16, 256
#  glyphs: auto    # auto, ascii, block, braille
