import { expect, test } from 'vitest';
import { diagnoseLogs, makeRoutineLine, toLogTime } from '../tools/diagnostics/log-files.ts';

// Each log is built from the source file or the public report that its row cites. Add a row for every new rule.

const logrus = (level: string, text: string) => `time="${toLogTime(1)}" level=${level} msg=${JSON.stringify(text)}`;
const klog = (level: string, file: string, text: string) => `${level}0304 10:00:01.000000       7 ${file}:1] ${text}`;
const journal = (program: string, text: string) => `${toLogTime(1)} cp-1 ${program}[7]: ${text}`;
const python = (level: string, text: string) => `2025-03-04 10:00:01,120 ${level}: ${text}`;
const talos = (text: string) => `192.0.2.1: user: warning: [${toLogTime(1)}]: [talos] service[etcd]${text}`;
const k0s = (text: string) => journal('k0s', `${logrus('error', text)} component=etcd`);
const refused = 'dial tcp 127.0.0.1:2379: connect: connection refused';
const etcd = journal('etcd', makeRoutineLine(0).trimEnd());
const storageFatal = klog(
  'F',
  'instance.go',
  'Error creating leases: error creating storage factory: context deadline exceeded',
);
const managerExit = (code: number, state: string) => [
  klog('I', 'etcdprocess.go', `etcd process exited (datadir /data; pid=9); exitCode=${code}, exitErr=<nil>`),
  klog('W', 'etcdserver.go', `etcd process exited (error=<nil>, state=${state})`),
];

const rows: [source: string, lines: string[], expected: RegExp][] = [
  [
    'k3s-io/k3s#5352',
    [
      logrus(
        'info',
        'Failed to test data store connection: this server is a not a member of the etcd cluster. Found [a=https://192.0.2.1:2380], expect: a=192.0.2.2',
      ),
    ],
    /^critical the member list has .* K3s or RKE2/,
  ],
  [
    'k3s-io/k3s pkg/etcd/etcd.go',
    [logrus('fatal', 'ETCD join failed: duplicate node name found')],
    /^critical failed to join: K3s/,
  ],
  [
    'k3s-io/k3s#10408',
    [logrus('fatal', 'etcd cluster join failed: context deadline exceeded')],
    /^critical failed to join/,
  ],
  [
    'k3s-io/k3s#4213',
    ['FATA[0000] starting kubernetes: preparing server: joining etcd cluster: EOF'],
    /^critical K3s or RKE2 exited/,
  ],
  [
    'k3s-io/k3s pkg/etcd/etcd.go',
    [journal('k3s', logrus('info', 'tombstone file has been detected, removing data dir'))],
    /^critical member removed/,
  ],
  [
    'k3s-io/k3s pkg/etcd',
    [journal('k3s', logrus('error', 'Failed to take etcd snapshot: EOF'))],
    /^warning backup failed/,
  ],
  [
    'k3s-io/k3s pkg/cluster/managed.go',
    [
      logrus('info', `Failed to test data store connection: ${refused}`),
      logrus('info', 'etcd data store connection OK'),
    ],
    /^unknown .* log of K3s or RKE2/,
  ],
  [
    'k3s-io/k3s pkg/daemons/executor',
    [logrus('info', `Failed to test etcd connection: ${refused}`), logrus('info', 'Connection to etcd is ready')],
    /^unknown .* log of K3s or RKE2/,
  ],
  ...['ETCD server is now running', 'k3s is up and running'].map((ready): (typeof rows)[number] => [
    'k3s-io/k3s pkg/cli/server/server.go',
    [logrus('info', 'Starting k3s v1.34.1+k3s1'), logrus('error', refused), logrus('info', ready)],
    /^unknown .* log of K3s$/,
  ]),
  [
    'k3s-io/k3s pkg/cli/agent/agent.go',
    [
      etcd,
      ...[logrus('info', 'Starting rke2 agent v1.34.1+rke2r1'), logrus('fatal', '--token is required')].map((line) =>
        journal('rke2', line),
      ),
    ],
    /^ok/,
  ],
  [
    'rancher/rke2#4121',
    ['ERRO[0040] Failed to check local etcd status for learner management: context deadline exceeded'],
    /^warning no response .* K3s or RKE2/,
  ],
  ['rancher/rke2#4121', ['INFO[0000] Starting temporary etcd to reconcile with datastore'], /log of K3s or RKE2/],
  ['rancher/rke2#4121', ['INFO[0000] Managed etcd cluster bootstrap already complete'], /log of K3s or RKE2/],
  [
    'rancher/rke2#4121',
    [
      JSON.stringify({
        level: 'warn',
        caller: 'v3@v3.5.4-k3s1/retry_interceptor.go:62',
        msg: 'retrying of unary invoker failed',
        error: 'tls: bad certificate',
      }),
    ],
    /^warning TLS handshake failed .* K3s or RKE2/,
  ],
  [
    'k3s-io/k3s pkg/etcd/etcd.go',
    [logrus('warning', 'Learner cp-3 stalled at RaftAppliedIndex=0 for 1m15s')],
    /^warning learner not catching up .* K3s or RKE2/,
  ],
  ['rancher/rke2 pkg/executor/staticpod/spw.go', [logrus('info', 'Pod for etcd is synced')], /log of RKE2/],
  [
    'k0sproject/k0s pkg/supervisor/supervisor.go',
    [k0s('Process terminated unexpectedly: signal: killed')],
    /^critical killed once/,
  ],
  [
    'k0sproject/k0s pkg/supervisor/supervisor.go',
    [k0s('Failed to wait for process: exit status 2')],
    /^critical .*code 2/,
  ],
  [
    'k0sproject/k0s pkg/supervisor/supervisor.go',
    [`${k0s('Failed to wait for process')} error="signal: terminated"`],
    /^warning .*stopped by SIGTERM|code 143/,
  ],
  [
    'k0sproject/k0s pkg/supervisor/supervisor.go',
    [k0s('Failed to start: permission denied')],
    /^critical .*permission denied/,
  ],
  ['k0sproject/k0s pkg/supervisor/supervisor.go at bc3ac0eb45', [k0s('exit status 1')], /^critical .*code 1/],
  [
    'siderolabs/talos internal/app/machined/pkg/system/runner/restart/restart.go',
    [
      talos(
        '(Waiting): Error running Containerd(etcd), going to restart until it succeeds: task "etcd" failed: exit code 1',
      ),
    ],
    /^critical .*code 1/,
  ],
  [
    'siderolabs/talos internal/app/machined/pkg/system/service_runner.go',
    [talos('(Failed): Failed to run post stage: EOF'), talos('(Running): Health check successful')],
    /^warning service failed once/,
  ],
  ['kubernetes-sigs/etcd-manager pkg/etcd', managerExit(-1, 'signal: killed'), /^critical killed once/],
  ['kubernetes-sigs/etcd-manager pkg/etcd', managerExit(1, 'exit status 1'), /^critical service failed once/],
  [
    'kubernetes-sigs/etcd-manager pkg/controller/controller.go',
    [klog('W', 'controller.go', 'unexpected error running etcd cluster reconciliation loop: EOF')],
    /^warning .*etcd-manager logged/,
  ],
  [
    'openshift/microshift scripts/auto-rebase/rebase_patches, pkg/servicemanager',
    [`??? ${klog('I', 'startuprecorder.go', '"MICROSHIFT STARTING"')}`, `kube-apiserver ${storageFatal}`],
    /^critical .*MicroShift exited/,
  ],
  [
    'openshift/microshift pkg/servicemanager',
    [
      journal('microshift', `kube-apiserver ${storageFatal}`),
      `${toLogTime(9)} cp-1 microshift[8]: ??? I0304 10:00:09.000000 8 startuprecorder.go:1] "MICROSHIFT READY"`,
    ],
    /^warning .*started again later/,
  ],
  ['kubernetes/kubernetes pkg/controlplane/instance.go', [storageFatal], /^critical .*the API server exited/],
  [
    'rancher-archives/rke#840',
    [klog('F', 'storage_decorator.go', `Unable to create storage backend: config (&{etcd3}), err (${refused})`)],
    /^critical etcd unreachable: the API server exited/,
  ],
  [
    'kubernetes/component-base cli/run.go',
    [
      klog('I', 'options.go', 'external host was not specified, using 192.0.2.1'),
      klog('E', 'run.go', '"command failed" err="context deadline exceeded"'),
    ],
    /^critical .*the API server exited/,
  ],
  [
    'kubernetes/kubernetes cmd/kube-controller-manager',
    [journal('k3s', klog('E', 'controllermanager.go', '"leaderelection lost/stopped"'))],
    /^critical leader lease lost/,
  ],
  [
    'kubernetes/apiserver pkg/endpoints/handlers/responsewriters/status.go',
    [klog('E', 'status.go', 'apiserver received an error that is not an metav1.Status: etcdserver: leader changed')],
    /^warning request interrupted .* the API server/,
  ],
  [
    'kubernetes/apiserver pkg/server/healthz/healthz.go',
    [klog('I', 'healthz.go', 'etcd check failed: readyz'), `[-]etcd failed: ${refused}`],
    /^warning etcd unreachable/,
  ],
  [
    'kubernetes/apiserver pkg/server/secure_serving.go',
    [klog('W', 'logging.go', refused), klog('I', 'secure_serving.go', 'Serving securely on [::]:6443')].map((line) =>
      journal('kube-apiserver', line),
    ),
    /^unknown/,
  ],
  [
    'kubernetes/kops#9834',
    [
      klog(
        'W',
        'clientconn.go',
        'grpc: addrConn.createTransport failed to connect to {https://127.0.0.1:4001  <nil> 0 <nil>}. Err :connection refused',
      ),
    ],
    /^warning etcd unreachable/,
  ],
  [
    'patroni/patroni patroni/dcs/etcd.py',
    [
      python('ERROR', 'Failed to get list of machines from http://db-1:2379/v2: 404'),
      python('INFO', 'waiting on etcd'),
    ],
    /^warning the client uses the v2 API .* Patroni/,
  ],
  [
    'patroni/patroni patroni/dcs/etcd.py',
    [python('ERROR', 'Failed to get list of machines from http://db-1:2379/v3: 404')],
    /^warning HTTP gateway not served/,
  ],
  [
    'patroni/patroni patroni/dcs/etcd.py',
    [python('ERROR', 'Request to server http://db-1:2379 failed: ConnectTimeoutError()')],
    /^warning etcd unreachable .* Patroni/,
  ],
  [
    'patroni/patroni patroni/ha.py',
    [python('INFO', 'demoting self because DCS is not accessible and I was a leader')],
    /^critical leader lease lost/,
  ],
  [
    'etcd-io/etcd etcdctl/ctlv3/command/check.go',
    ['FAIL: Throughput too low: 31 writes/s'],
    /^warning etcdctl check perf failed/,
  ],
  [
    'etcd-io/etcd pkg/flags/flag.go',
    [
      JSON.stringify({
        level: 'fatal',
        msg: 'conflicting environment variable',
        'environment-variable': 'ETCDCTL_KEY',
      }),
    ],
    /^warning etcdctl exited/,
  ],
  [
    'etcd-io/etcd etcdutl/snapshot/v3_snapshot.go',
    ['panic: page 3 already freed', 'go.etcd.io/etcd/etcdutl/v3/snapshot.(*v3Manager).Status()'],
    /^unknown .*log of etcdutl/,
  ],
  [
    'k0sproject/k0s cmd/controller/controller.go',
    [journal('k0s', 'Error: invalid node config: spec')],
    /^critical k0s exited/,
  ],
  [
    'kubernetes/utils trace/trace.go',
    [klog('I', 'trace.go', 'Trace[7]: "List" url:/api/v1/pods (04-Mar-2025 10:00:00.000) (total time: 900ms):')],
    /^warning slow API server request/,
  ],
];

// These are built from the format strings in the binaries of systemd 252.
test.each([
  ['etcd.service: Main process exited, code=killed, status=9/KILL', 'killed'],
  ["etcd.service: Failed with result 'watchdog'.", 'watchdog'],
  ['etcd.service: Failed at step EXEC spawning /usr/bin/etcd: Permission denied', 'not-run'],
  ['etcd.service: Failed to load environment files: No such file or directory', 'not-run'],
  ['etcd.service: start operation timed out. Terminating.', 'service-timeout'],
  ['etcd.service: A process of this unit has been killed by the OOM killer.', 'out-of-memory'],
  ['etcd.service: systemd-oomd killed 1 process(es) in this unit.', 'out-of-memory'],
  ['etcd.service: Start request repeated too quickly.', 'start-limit'],
  ['etcd.service: Deactivated successfully.', 'stopped'],
  ['etcd.service: Scheduled restart job, restart counter is at 4.', 'restarted'],
  ['Suppressed 9 messages from etcd.service', 'suppressed'],
  ["rke2-server.service: Failed with result 'signal'.", 'manager-failed'],
])('systemd: %s', async (text, id) => {
  expect((await diagnoseLogs(`${journal('systemd', text)}\n`)).data).toMatchObject({ kinds: [{ id }] });
});

test.each(rows)('%s: %#', async (_, lines, expected) => {
  const { verdict, summary } = await diagnoseLogs(`${lines.join('\n')}\n`);
  expect(`${verdict} ${summary}`).toMatch(expected);
});
