import { joinRegexes, type LogPattern } from './log-pattern.ts';

export const dataLostPattern: LogPattern = {
  id: 'data-lost',
  title: 'data lost',
  regex: /tocommit\(\d+\) is out of range|has already been bootstrapped/,
  severity: 'critical',
  advice:
    'The member lost data that the cluster expects it to have: its data directory is new, different or an older copy. A restart does not fix that. Find the original directory (check --data-dir and unmounted volumes). If it is gone and the others have quorum, remove the member and add it again with --initial-cluster-state existing.',
};

export const startPattern: LogPattern = {
  id: 'start',
  title: 'etcd started',
  regex: /starting an etcd server|^etcdmain: etcd Version:|^etcd Version:/i,
  severity: 'info',
  advice:
    'Each line is one start of the process. For an unplanned start, the preceding lines show why etcd exited. If they show nothing, it was killed: by the OOM killer (dmesg | grep -i oom) or after a failed probe.',
};

const peerMessage = 'on peer endpoint|prober detected|health check for peer|failed to reach the peer|became inactive';
const stalledRequests = ['slow-read-index', 'slow-apply', 'slow-request', 'api-server-slow', 'late-heartbeat'];

/** The first match wins, so more specific patterns come first. */
export const logPatterns: readonly LogPattern[] = [
  {
    id: 'disk-full',
    title: 'disk full',
    regex: /no space left on device/i,
    severity: 'critical',
    advice:
      'The file system of the data directory is full, so etcd cannot write its WAL. Free space there. Do not delete anything under member/.',
  },
  dataLostPattern,
  {
    id: 'open-files',
    blocksJoin: true,
    title: 'too many open files',
    regex: /too many open files/i,
    severity: 'critical',
    advice:
      'etcd ran out of file descriptors: it accepts no connections, and exits when it needs a file. Raise the limit (LimitNOFILE). To see the connections, run etcdoc diagnose clients.',
  },
  {
    id: 'database-locked',
    title: 'database locked or slow to open',
    regex: /db file is flocked by another process|another etcd process is using .* holds the file lock/i,
    severity: 'warning',
    advice:
      'Stop any other process that has the database open (fuser -v DATA-DIR/member/snap/db). If there is none, wait until etcd has loaded it.',
  },
  {
    id: 'damaged-file',
    title: 'damaged file',
    regex: joinRegexes(
      /crc mismatch|checksum mismatch|snap file is corrupt|invalid database/,
      // bbolt's panics, and Go's fault when part of the mapped file is missing or unreadable.
      /freepages: |already freed|page expected to be|invalid freelist|fatal error: fault/,
    ),
    severity: 'critical',
    advice:
      'A file in the data directory is damaged, which usually stops etcd from starting. To find it, run etcdoc inspect DATA-DIR.',
  },
  {
    id: 'database-too-old',
    title: 'database older than raft snapshot',
    regex: /failed to find database snapshot file|database file \(.{1,999}\) does not match with snapshot/,
    severity: 'critical',
    advice:
      'The database is missing or lacks entries that etcd had applied, for example after a power failure. To see how to recover, run etcdoc inspect DATA-DIR.',
  },
  {
    id: 'corrupt',
    title: 'data inconsistency',
    regex: joinRegexes(
      /alarm raised.* CORRUPT|alarm CORRUPT raised|due to .*alarm:CORRUPT|alarm activated: CORRUPT|corrupt cluster/,
      /data inconsistency|hash mismatch|failed compaction hash check/,
      /different hash values|hashes must match|revision from follower must be less/,
      /mismatched hashes|, expected hash \d|'s hash \d+ != |from member \w+, expected at most/,
    ),
    severity: 'critical',
    advice: 'A member holds different data than the others. Compare all members with etcdoc diagnose hashkv.',
  },
  {
    id: 'no-space',
    title: 'quota exceeded',
    regex: joinRegexes(
      /alarm raised.* NOSPACE|alarm NOSPACE raised|due to .*alarm:NOSPACE/,
      /database space exceeded|exceeded backend quota|etcdserver: no space/,
    ),
    severity: 'critical',
    advice:
      'The database has reached its quota. etcd rejects writes until you compact, defragment and disarm the alarm.',
  },
  {
    id: 'cluster-mismatch',
    blocksJoin: true,
    title: 'cluster id mismatch',
    regex: /cluster id mismatch/i,
    severity: 'critical',
    advice:
      'A member of another cluster, or one with data from a former cluster, connects to the peer port. Check its data directory and --initial-cluster.',
  },
  {
    id: 'removed',
    title: 'member removed',
    regex: /the member has been permanently removed|removed itself from the cluster/i,
    severity: 'critical',
    advice:
      'This member was removed, or the cluster was recreated without it (--force-new-cluster or a restore). It can rejoin with a new data directory. Keep the old one until you are sure that the others have all data.',
  },
  {
    id: 'unknown-flag',
    title: 'unknown flag',
    regex: /flag provided but not defined/,
    extractSubject: (text) => /not defined: -+([\w.-]{1,80})/.exec(text)?.[1]?.replace(/^/, '--'),
    severity: 'critical',
    advice:
      'This release does not start with that flag. 3.6 removed the v2 API and proxy flags, and 3.7 removed every --experimental-... flag. Remove it from the arguments.',
  },
  {
    id: 'address-in-use',
    title: 'address in use',
    regex: /listen tcp\d? \S{1,99}: bind: address already in use/,
    extractSubject: (text) => /listen tcp\d? (\S{1,99}): bind/.exec(text)?.[1],
    severity: 'critical',
    advice: 'Another process listens on an address that etcd needs. To find it, run ss -ltnp.',
  },
  {
    id: 'defrag',
    title: 'defragmentation',
    regex: /^(?:finished defragmenting directory|defragmented)$/,
    severity: 'info',
    duration: { fields: ['took'] },
    explains: stalledRequests,
    advice:
      'A member serves no requests while it is defragmented. If nobody ran it by hand, look for a cron job or an operator, and schedule it for a quiet time.',
  },
  {
    id: 'snapshot-failed',
    title: 'snapshot transfer failed',
    regex: joinRegexes(
      /failed to send database snapshot(?! to writer)|failed to save incoming database snapshot/,
      /database snapshot \[.{1,99}\] failed to be sent out|failed to save KV snapshot/,
    ),
    severity: 'warning',
    explains: ['peer-lost', 'network-full', 'not-published', 'slow-read-index', 'slow-apply', 'slow-request'],
    advice:
      "A member needs the whole database and did not get it. If this repeats, check the receiver's free disk space, and look for a proxy or firewall that closes long connections to its peer port.",
  },
  {
    id: 'slow-fsync',
    explains: [...stalledRequests, 'lost-leader', 'lost-quorum', 'network-full'],
    title: 'slow fdatasync',
    regex: /slow fdatasync|sync duration of/i,
    severity: 'warning',
    duration: { fields: ['took'], text: /sync duration of ([^\s,]+)/ },
    advice:
      'A WAL write took more than a second; etcd needs less than 10 ms (p99). To find other writers, run etcdoc diagnose disk.',
  },
  {
    id: 'late-heartbeat',
    title: 'late heartbeat',
    regex: /failed to send out heartbeat on time/i,
    severity: 'warning',
    duration: { fields: ['exceeded-duration'], text: /timeout for ([^\s,)]+)/ },
    advice:
      'The leader was too busy to send heartbeats, usually because of a slow disk or too little CPU. Followers then start an election.',
  },
  {
    id: 'slow-read-index',
    title: 'slow read index',
    regex: /ReadIndex response took too long|timed out waiting for read index|read indexes queueing up/i,
    severity: 'warning',
    advice: 'Linearizable reads had to wait for raft, which a slow disk or too little CPU can delay.',
    peerAdvice: 'So can a slow network or a missing leader.',
  },
  {
    id: 'slow-apply',
    title: 'slow apply',
    regex: /apply (?:request|entries) took too long|took too long .*to execute/i,
    severity: 'warning',
    duration: { fields: ['took'], text: /took too long [([]([^\s)\]]+)/ },
    advice:
      'A request took more than 100 ms inside etcd, because of a slow disk, a large response or too little CPU. To find the client, run etcdoc diagnose clients.',
  },
  {
    id: 'slow-request',
    title: 'slow request',
    regex: /^request stats$/,
    severity: 'warning',
    duration: { fields: ['time spent'] },
    advice: 'A client waited more than 300 ms for a response. To find it, run etcdoc diagnose clients.',
  },
  {
    id: 'clock',
    title: 'clock drift',
    regex: /clock difference against peer|high clock drift/i,
    severity: 'warning',
    // 3.4 swaps the names of these two fields. etcd reports drift only from one second on.
    duration: { fields: ['clock-drift', 'rtt'], text: /too high \[([^\s\]]+)/, minSeconds: 1 },
    advice: 'The clocks of two members differ by more than a second. Run chronyc tracking on both hosts.',
  },
  {
    id: 'lost-leader',
    title: 'leader lost',
    regex: /lost leader \w+ at term/i,
    severity: 'warning',
    advice:
      'The leader stepped down, or sent no heartbeat within the election timeout. Writes through this member wait until it has a leader again. If the others kept their leader, check the network, and that --heartbeat-interval and --election-timeout match on all members.',
  },
  {
    id: 'lost-quorum',
    title: 'leader without quorum',
    regex: /stepped down to follower since quorum is not active/i,
    severity: 'warning',
    advice:
      'The leader heard from too few voters within the election timeout. Writes stop until a new leader is elected.',
  },
  {
    id: 'peer-address',
    blocksJoin: true,
    title: 'peer certificate lacks address',
    // etcd checks the remote address against the certificate only for peers.
    regex: new RegExp(
      `(?:rejected connection|${peerMessage}).*(?:certificate is valid for |any IP SANs|match any of DNSNames)`,
    ),
    severity: 'warning',
    advice:
      "A peer's certificate does not include the address that it is reached at or connects from, so these members cannot communicate. Reissue it with that address.",
  },
  {
    id: 'key-usage',
    blocksJoin: true,
    title: 'certificate lacks key usage',
    regex: /incompatible key usage/,
    severity: 'warning',
    advice:
      'A certificate lacks the required key usage. A peer certificate needs both serverAuth and clientAuth, or the members cannot communicate. A client certificate needs clientAuth, and so does the server certificate for its gRPC gateway.',
  },
  {
    id: 'peer-tls',
    blocksJoin: true,
    title: 'peer certificate rejected',
    regex: new RegExp(
      `(?:${peerMessage}).*(?:x509: |remote error: tls: |certificate authentication failed|certificate serial \\w+ revoked)`,
    ),
    severity: 'warning',
    advice:
      'One member rejects the peer certificate of another. With "remote error", this member\'s certificate was rejected, and the other member\'s log shows why. Check its addresses, key usage, expiry and CA, and --peer-cert-allowed-cn. etcd trusts a replaced CA file only after a restart.',
  },
  {
    id: 'peer-scheme',
    blocksJoin: true,
    title: 'peers mix http and https',
    regex: new RegExp(`(?:${peerMessage}).*(?:does not look like a TLS handshake|HTTP response to HTTPS client)`),
    severity: 'warning',
    explains: ['peer-lost', 'not-published'],
    advice:
      'If this repeats every second, give --listen-peer-urls the scheme that the member list has. To switch to TLS, run etcdctl member update for one member at a time before you restart it.',
  },
  {
    id: 'tls-refused',
    title: 'TLS rejected',
    // A client that hangs up was not rejected. etcdoc's own peer port probes send no certificate and offer TLS 1.2.
    regex:
      /(?:rejected connection|TLS handshake error)(?! on peer endpoint.*(?:didn't provide a certificate|unsupported versions))(?!.*(?:\bEOF\b|connection reset by peer|broken pipe|use of closed network connection))/i,
    severity: 'warning',
    variant: {
      regex: /signed by unknown authority/,
      advice:
        'A certificate was signed by a CA that etcd does not trust. etcd reads its CA file only at startup: if the CA was replaced since then, restart the members one at a time. Otherwise, the client has the wrong certificate.',
    },
    advice:
      "A connection had no acceptable certificate, did not use TLS, or rejected etcd's certificate. This is usually a client with the wrong certificates, or a port scan. Before 3.5, the log does not distinguish clients from peers.",
  },
  {
    id: 'network-full',
    title: 'message dropped',
    regex: /dropped (?:internal )?raft message|sending buffer is full/i,
    severity: 'warning',
    advice:
      'Messages to a peer were dropped because they could not be sent fast enough. The peer is hung, or the network is overloaded.',
  },
  {
    id: 'peer-lost',
    title: 'peer unreachable',
    regex:
      /became inactive|failed to reach the peer ?URL|prober detected unhealthy|health check for peer .* could not connect/i,
    severity: 'warning',
    advice:
      'A peer did not respond. Check that it is running and that its peer port is reachable: etcdoc diagnose network.',
  },
  {
    id: 'not-published',
    title: 'failed to join at startup',
    regex: /failed to publish local member|publish error/i,
    severity: 'warning',
    advice:
      'The member could not publish itself to the cluster in time, and serves no clients until it does. Either there was no leader, or its messages do not reach the leader. See the rows about peers and certificates.',
  },
  {
    id: 'snapshot',
    title: 'snapshot transfer',
    regex: /sending merged snapshot|start to send database snapshot|received and saved database snapshot/i,
    severity: 'info',
    advice: 'A member lagged so far that it needed the whole database. It was new, or down for a long time.',
  },
  {
    id: 'election',
    title: 'leader elected',
    regex: /raft\.node: \w+ (?:elected leader|changed leader)/i,
    severity: 'info',
    advice:
      'One election per start is normal. Further elections without a restart are caused by the problems in the other rows.',
  },
  startPattern,
];
