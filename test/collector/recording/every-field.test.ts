import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { openRecorder } from '../../../src/collector/recording/recorder.ts';
import { type HostStats, hostCounters, hostGauges } from '../../../src/model/sample/host-sample.ts';
import { createShape, type MetricSet } from '../../../src/model/sample/metric-set.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';

/**
 * T with every optional field required, at every depth.
 * A new field in the model is a compile error until it is set below.
 */
type EveryField<T> = T extends MetricSet ? T : { [K in keyof T]-?: EveryField<Exclude<T[K], undefined>> };

const startFault = {
  effect: 'tls',
  answer: 'unknown',
  isSilent: true,
  fact: { kind: 'pem-empty', file: '/pki/a.key', role: '--key-file', config: '/etc/etcd.yaml' },
  pending: { files: ['/etc/rancher/k3s/config.yaml'], keys: ['etcd-arg key-file'] },
} as const;
const clientProbe = {
  endpoint: 'https://a:2379',
  error: {
    kind: 'refused',
    code: 'port-closed',
    text: 'refused',
    problem: { text: 'refused', brief: 'refused' },
    attempts: [{ url: 'https://a:2379', code: 'port-closed' }],
  },
} as const;

const peerPort = {
  stoppedPid: 77,
  unresolved: { names: ['cp-1'], isConclusive: true },
  at: 1_759_999_999_000,
  url: 'https://10.0.0.11:2380',
  state: 'answers',
  clientState: 'silent',
  certificate: {
    subject: 'CN=cp-1',
    issuer: 'CN=etcd-ca',
    names: ['cp-1', '10.0.0.11'],
    fitsHost: true,
    usages: ['serverAuth', 'clientAuth'],
    notBefore: 1_750_000_000_000,
    notAfter: 1_780_000_000_000,
    isOfOurCa: true,
  },
  wantsCertificate: true,
  members: [{ name: 'cp-1', peerUrls: ['https://10.0.0.11:2380'], clientUrls: ['https://10.0.0.11:2379'] }],
  foundAt: 'https://10.0.0.21:2380',
} as const;

const error = {
  kind: 'timeout',
  code: 'connect-timeout',
  text: 'no response within 900 ms',
  problem: { text: 'no response', brief: 'no response' },
  attempts: [{ url: 'http://10.0.0.11:2381/metrics', code: 'no-route' }],
} as const;

const writes = {
  seconds: 2.01,
  memberId: '8e9e05c52164694d',
  index: 4711,
  searchedFrom: 1,
  writers: [
    {
      resource: 'configmaps',
      publicResource: '/*',
      namespace: 'default',
      writer: 'label-sync',
      owner: 'Deployment web',
      puts: 124,
      deletes: 1,
      bytes: 90_000,
      objects: 50,
      keys: [{ key: '/registry/configmaps/default/a', writes: 3, bytes: 2_100 }],
    },
  ],
  others: { puts: 7, deletes: 2, bytes: 900 },
  nodes: [{ name: 'w-01', state: 'cordoned', cordonedAt: 1_766_000_000_000 }],
  isEstimate: true,
  problem: 'etcd’s log',
} as const;

const sample: EveryField<ClusterSample> = {
  at: 1_760_000_000_000,
  mono: 81_000.5,
  intervalSeconds: 2,
  clusterId: 'cdf818194e3a8c32',
  reservation: {
    action: 'drain-ready',
    by: 'cp-2',
    since: 1_759_999_000_000,
    memberId: '8e9e05c52164694d',
    phase: 'prepared',
    expiresAt: 1_760_000_200_000,
    restartAfter: 1_759_998_997_000,
    raftIndex: 4700,
    version: '3.6.17',
    leaseClock: { ms: 1_759_000_000_000, at: 1_759_998_999_000 },
    term: 7,
    isPermanent: true,
  },
  lockProblem: 'denied',
  hungFileSystems: [{ mountPoint: '/data', type: 'nfs4', path: '/data/member/wal', seconds: 12 }],
  kubernetes: { context: 'prod', problem: error },
  fallbackReason: 'run as root',
  isEtcdAbsent: true,
  unasked: [{ id: 'a2', name: 'cp-2', learner: false }],
  members: [
    {
      id: '8e9e05c52164694d',
      name: 'cp-1',
      endpoint: 'https://10.0.0.11:2379',
      peerUrls: ['https://10.0.0.11:2380'],
      clientUrls: ['https://10.0.0.11:2379'],
      learner: false,
      witness: { reason: 'private-port', traffic: 'heard', isRunning: true },
      flags: {
        heartbeatMs: 250,
        electionMs: 2500,
        forcesNewCluster: true,
        tuning: ['snapshot-count=100'],
        hasExperimental: true,
      },
      status: {
        version: '3.6.4',
        leaderId: '8e9e05c52164694d',
        term: 7n,
        raftIndex: 18_446_744_073_709_551_615n,
        appliedIndex: 9_007_199_254_740_993n,
        revision: 41n,
        dbSizeBytes: 4096,
        dbInUseBytes: 2048,
        quotaBytes: 2_147_483_648,
        hasNoQuota: false,
        storageVersion: '3.6.0',
        downgradeTo: '3.5.0',
        learner: false,
        errors: ['etcdserver: no leader'],
        rttSeconds: 0.002,
        connectedMono: 1000,
      },
      statusError: error,
      metrics: {
        from: 'https://10.0.0.11:2381/metrics',
        seconds: 0.01,
        bytes: 90_000,
        mono: 81_010,
        set: {
          shape: createShape(['etcd_server_has_leader', 'etcd_server_id{server_id="8e9e05c52164694d"}']),
          values: Float64Array.from([1, Number.NaN]),
        },
        clock: { offsetSeconds: 0.25, errorSeconds: 0.5 },
        relay: {
          from: 'http://127.0.0.1:2381/metrics',
          everySeconds: 5,
          isUnverified: true,
          pod: 'kube-system/etcd-cp-1',
        },
      },
      metricsError: error,
      healthAlarms: ['NOSPACE'],
      tunnelError: error,
      linearizable: { at: 1_759_999_990_000, seconds: 0.004, error },
      isReadOverdue: true,
      isHeard: true,
      ownReads: { total: 12, slow: 1 },
      tcp: { sent: 40, retransmitted: 9 },
      announcedIndex: 12,
      leaseClock: { ms: 1_759_000_000_000, at: 1_759_999_999_000 },
      servingCertName: 'etcd-server',
      responderId: 'b2',
      servingCertNotAfter: 1_790_000_000_000,
      peerTls: {
        at: peerPort.at,
        state: 'read',
        certificate: peerPort.certificate,
        chainNames: ['cp-1'],
        trustedNames: ['etcd-ca'],
      },
      isDaemonPending: true,
      host: {
        ...(Object.fromEntries(
          [...hostCounters, ...hostGauges].map((name, at) => [name, at + 0.5]),
        ) as EveryField<HostStats>),
        upSeconds: 86_400.25,
        startFaults: [startFault],
        isStartPending: true,
        reportedRisks: ['storage'],
        inspection: {
          launchFile: '/etc/kubernetes/manifests/etcd.yaml',
          isComplete: true,
          isWorking: true,
          changedFiles: ['/pki/a.key'],
          strayManifests: ['/etc/kubernetes/manifests/etcd.yaml.bak'],
          unit: { name: 'kubelet.service', startsAtBoot: true },
        },
        etcdStartSeconds: 31.07,
        etcdProcess: { pid: 77, state: 'stopped' },
        nextStart: {
          drift: {
            differences: [{ name: 'name', file: '/a', configured: 'a', running: 'b', overriddenBy: '/b' }],
            changedAt: 1000,
            otherManifest: '/c',
            uncompared: '/d',
          },
          unusual: { connections: ['HTTP_PROXY set'], speed: ['GOGC=1'] },
          isSupervised: true,
          forced: { kind: 'flag', file: '/etc/unit', option: 'etcd-arg', needsReload: true, isInUnit: true },
        },
        startFiles: {
          closedData: { file: '/data/member', user: 'etcd', dataDir: '/data', needsAcl: true },
          volatileFiles: [{ storage: 'overlay', path: '/data', isWal: true }],
          caFiles: [{ flag: 'trusted-ca-file', path: '/ca.crt', notAfter: 1_790_000_000_000, change: 'extended' }],
        },
        from: 'http://10.0.0.11:8080/member',
      },
      node: {
        name: 'cp-1',
        cordoned: true,
        addresses: ['10.0.0.11'],
        cordonedAt: 1_759_999_900_000,
        ready: true,
        kubeletAt: 1_759_999_995_000,
        previousRebootAt: 1_699_999_000_000,
        rebootedAt: 1_700_000_000_000,
        podsLeft: 14,
        hasAllPods: true,
        podScan: { read: 25, total: 900, pause: 'b lags', problem: 'pods are encrypted' },
        lastPods: ['shop/db-0'],
        isUpgrading: true,
        bootId: '0f3c1d52-7c5e-4c0b-9a53-1f6d1c0e8b21',
        kubeletVersion: 'v1.34.3',
        evictedAt: 1_759_999_998_000,
      },
      peerPort,
      nodePending: true,
      isNodeEncrypted: true,
      nodeProblem: 'the nodes are encrypted in etcd',
    },
  ],
  endpoints: [
    {
      endpoint: 'https://10.0.0.12:2379',
      error,
      peerPort,
      configured: { name: 'm2', peerUrl: 'https://10.0.0.12:2380' },
      cluster: { id: 'c1', voters: 3, revision: 9_007_199_254_740_993n, name: 'm1', peerUrls: ['https://m1:2380'] },
    },
  ],
  controlPlane: {
    readAt: 1_759_999_990_000,
    leases: [{ kind: 'scheduler', host: 'cp-1', since: 1_759_000_000_000, renewedAt: 1_759_999_989_000, seconds: 15 }],
    isOnEveryMember: true,
    addressLeases: [{ kind: 'apiserver', host: '10.0.0.11', since: 1, renewedAt: 1_759_999_989_000, seconds: 15 }],
    problem: 'leases are encrypted in etcd',
    roleNodes: {
      role: 'etcd',
      names: ['cp-1'],
      memberless: [
        { name: 'cp-4', cordoned: false, since: 1, hadMember: true, kubeletAt: 2, etcdUrl: 'https://10.0.0.14:2380' },
      ],
    },
  },
  given: ['https://10.0.0.12:2379'],
  notices: ['the TLS files have changed'],
  certificates: [{ what: 'peer CA /etc/etcd/ca.crt', notAfter: 1_790_000_000_000, isOfApiServer: true }],
  writes,
  localEtcd: { memberId: 'a', pid: 77, restarts: { a: 2 } },
  localNode: {
    isPending: true,
    faults: [startFault],
    supervisor: { unit: 'kubelet', state: 'failing', isEtcd: true, lastError: 'swap is on' },
    apiServer: clientProbe,
    podError: { text: 'failed to get sandbox image', at: 1, logFile: '/kubelet.log' },
    ignoredPeers: ['cp-2'],
    configured: { name: 'cp-1', peerUrl: 'https://10.0.0.1:2380' },
    ownClient: clientProbe,
  },
  diagnostics: {
    isPending: true,
    isOnlyMember: true,
    logSummary: {
      memberId: 'a1',
      isPartial: true,
      problems: [
        {
          kind: 'slow-apply',
          severity: 'warning',
          text: 'slow apply 4 times',
          name: 'slow apply',
          count: 4,
          recentCount: 3.5,
          largeCount: 2,
          largestBytes: 9,
          lastAt: 5,
          lastStallAt: 4,
          longestSeconds: 1.5,
          countedBy: 'slowApplyPerSecond',
          followsRestarts: true,
        },
      ],
    },
    emptyStart: { at: 1000, dataDir: '/var/lib/etcd' },
    complaint: {
      text: 'RKE2 exited',
      brief: 'RKE2 exited',
      adviceId: 'from-a-newer-release',
      advice: 'Fix it.',
      lastAt: 1000,
      isOwnError: true,
    },
    processes: [
      {
        pid: 7,
        startedAt: 1000,
        targets: ['a'],
        listeners: { clients: ['[::]:2379'], peers: ['[::]:2380'] },
        isIsolated: true,
        peerUrl: 'http://a:2380',
        unusual: { connections: ['HTTP_PROXY set'], speed: ['GOGC=1'] },
      },
    ],
    logError: 'permission denied',
    otherHistory: { memberId: 'a', revision: 188, conflict: 'never-joined' },
    backups: {
      scannedAt: 5,
      directory: '/backup',
      host: 'cp-1',
      isExplicit: true,
      isScheduled: true,
      scheduleSeconds: 3600,
      usesS3: true,
      createdAt: 1,
      intactAt: 2,
      uncheckedFiles: 3,
      unverified: { at: 3, text: 'a.gpg: encrypted' },
      rejected: { at: 4, text: 'b.db is damaged' },
      records: {
        product: 'rke2',
        localId: 'a1',
        servers: [
          {
            memberId: 'a1',
            node: 'cp-1',
            saved: { at: 1, name: 'a' },
            uploaded: { at: 2, name: 'b' },
            saveFailure: { at: 3, reason: 'no space left on device' },
            uploadFailure: { at: 4, reason: 'Access Denied.' },
          },
        ],
        problem: 'they are encrypted',
      },
      problem: 'permission denied',
    },
    snapshotFileAt: 1_790_000_000_000,
    diskHog: { memberId: 'a1', pid: 27, name: 'dd', bytesPerSecond: 31_457_280 },
    past: {
      memberId: 'a',
      wal: {
        ticks: [[1000, 2, 300]],
        events: [{ kind: 'election', at: 1000, term: 3, memberId: 'a', node: 'cp-1' }],
        writers: [{ ...writes, at: 2000 }],
      },
      log: { infoAt: 1, from: 1, events: [{ kind: 'leader', at: 2, memberId: 'a', term: 3, seconds: 1.5 }] },
      fullAfter: 5,
      walProblem: 'denied',
      logProblem: 'missing',
    },
    warnings: [
      {
        memberId: 'a',
        count: 3,
        text: 'rejected connection',
        title: 'TLS',
        adviceId: 'certificate-expired',
        advice: 'Renew it',
        finding: {
          kind: 'tls-refused',
          severity: 'warning',
          summary: 'TLS rejected',
          isTransient: false,
          client: '::1',
          firstAt: 1,
          lastAt: 2,
          periods: 3,
        },
        foreignPeer: { id: 'b2', clusterId: 'c7' },
      },
    ],
    starts: [
      {
        memberId: 'a',
        at: 1,
        lastLine: 'db file is flocked',
        title: 'locked',
        adviceId: 'database-locked',
        advice: 'Wait',
      },
    ],
    exits: [
      {
        memberId: 'a',
        name: 'm1',
        at: 1,
        kind: 'unknown-flag',
        subject: '--x',
        text: 'not defined',
        count: 2,
        hasRestarted: true,
        unusualFlags: ['--max-wals=1'],
        hitStartLimit: true,
        probe: 'killed',
        history: {
          runs: [{ endedAt: 1, seconds: 2, kind: 'stopped' }],
          startedAt: 3,
          containerRestarts: 4,
          bootedAt: 5,
        },
        dataDir: '/data',
        walDir: '/wal',
        manifest: '/etcd.yaml',
      },
    ],
    keyspace: {
      prefix: '/registry/configmaps/',
      namespace: { name: 'ci', keys: 9 },
      secretsNamespace: 'spread',
      resource: 'pods',
      keys: 1,
      bytes: 2,
      totalBytes: 3,
      secrets: 4,
      inUseBytes: 5,
    },
  },
  marks: [{ at: 1_759_999_999_000, text: 'upgrade begins' }],
};

test('a sample with every field is replayed as it was recorded', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-every-field-'));
  try {
    const path = join(directory, 'recording.ndjson');
    const recorder = await openRecorder(path);
    recorder.write(sample);
    await recorder.close();
    const replayed: ClusterSample[] = [];
    for await (const one of readSamples(path)) replayed.push(one);
    expect(replayed).toStrictEqual([sample]);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
