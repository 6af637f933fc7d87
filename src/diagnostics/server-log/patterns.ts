import { connectionPatterns } from './connection-patterns.ts';
import { anyOf, type LogPattern } from './log-pattern.ts';

export const dataLost: LogPattern = {
  id: 'data-lost',
  title: 'data lost',
  says: /tocommit\(\d+\) is out of range|has already been bootstrapped/,
  severity: 'critical',
  means:
    'The others know this member with data that it has no more: its data directory is new, another one, or an older copy. No start mends that. Look for the one that it had: --data-dir, a volume that is not mounted. Without that one it has to leave the cluster and join anew, with --initial-cluster-state existing.',
};

export const started: LogPattern = {
  id: 'start',
  title: 'etcd started',
  says: /starting an etcd server|^etcdmain: etcd Version:|^etcd Version:/i,
  severity: 'info',
  means:
    'Each start of the process. Where nobody asked for them, its last lines before say why it ended. Without last words it was killed from outside: for memory (dmesg | grep -i oom), or after a probe that failed.',
};

/** ★ The messages that count. A line belongs to the first that fits; those that say more stand first. */
export const patterns: readonly LogPattern[] = [
  {
    id: 'disk-full',
    title: 'disk full',
    says: /no space left on device/i,
    severity: 'critical',
    means:
      'The file system of the data directory is full and etcd cannot write its log. Make room there; delete nothing below member/.',
  },
  dataLost,
  {
    id: 'open-files',
    title: 'too many open files',
    says: /too many open files/i,
    severity: 'critical',
    means:
      'Its file descriptors are used up: it takes no connection, and ends when it needs a file. Raise the limit (LimitNOFILE). Who has the connections: etcdoc diagnose clients.',
  },
  {
    id: 'damaged-file',
    title: 'damaged file',
    says: anyOf(
      /crc mismatch|checksum mismatch|snap file is corrupt|invalid database/,
      // What bbolt stumbles over, and what Go says when a part of the file is missing or cannot be read.
      /freepages: |already freed|page expected to be|invalid freelist|fatal error: fault/,
    ),
    severity: 'critical',
    means:
      'A file below the data directory is damaged, and mostly etcd does not start from it. Which one, and what to do: etcdoc inspect DATA-DIR.',
  },
  {
    id: 'corrupt',
    title: 'different data',
    says: anyOf(
      /alarm raised.* CORRUPT|alarm CORRUPT raised|due to .*alarm:CORRUPT|alarm activated: CORRUPT|corrupt cluster/,
      /data inconsistency|hash mismatch|failed compaction hash check/,
      /different hash values|hashes must match|revision from follower must be less/,
      /mismatched hashes|, expected hash \d|'s hash \d+ != |from member \w+, expected at most/,
    ),
    severity: 'critical',
    means: 'A member holds other data than the rest. Compare all members: etcdoc diagnose hashkv.',
  },
  {
    id: 'no-space',
    title: 'quota exceeded',
    says: anyOf(
      /alarm raised.* NOSPACE|alarm NOSPACE raised|due to .*alarm:NOSPACE/,
      /database space exceeded|exceeded backend quota|etcdserver: no space/,
    ),
    severity: 'critical',
    means:
      'The database has reached its quota and writes are refused until it is compacted, defragmented and the alarm disarmed.',
  },
  {
    id: 'cluster-mismatch',
    title: 'cluster id mismatch',
    says: /cluster id mismatch/i,
    severity: 'critical',
    means:
      'A member of another cluster, or one with data of a former one, calls at the peer port. Compare its data directory and --initial-cluster.',
  },
  {
    id: 'removed',
    title: 'member removed',
    says: /the member has been permanently removed|removed itself from the cluster/i,
    severity: 'critical',
    means:
      'This member was removed from the cluster, or the cluster was started anew without it (--force-new-cluster, a restore). It can join again with a new data directory; keep the old one until it is certain that the others have all data.',
  },
  {
    id: 'unknown-flag',
    title: 'flag not known',
    says: /flag provided but not defined/,
    severity: 'critical',
    means:
      'This release has no such flag, and etcd does not start with it. 3.6 removed those of the second API and of the proxy, 3.7 every --experimental-... flag. Take it out of the arguments.',
  },
  {
    id: 'slow-fsync',
    title: 'slow fdatasync',
    says: /slow fdatasync|sync duration of/i,
    severity: 'warning',
    took: { fields: ['took'], text: /sync duration of ([^\s,]+)/ },
    means:
      'The disk took more than a second to write the log; etcd wants less than 10 ms (p99). Who writes there: etcdoc diagnose disk.',
  },
  {
    id: 'late-heartbeat',
    title: 'heartbeat sent late',
    says: /failed to send out heartbeat on time/i,
    severity: 'warning',
    took: { fields: ['exceeded-duration'], text: /timeout for ([^\s,)]+)/ },
    means:
      'As leader it was too busy to send heartbeats: mostly a slow disk, else too little CPU. Followers then start an election.',
  },
  {
    id: 'slow-read-index',
    title: 'waited for a read index',
    says: /ReadIndex response took too long|timed out waiting for read index|read indexes queueing up/i,
    severity: 'warning',
    means: 'Reads through the leader had to wait for it: the network to the leader is slow, or there was none.',
  },
  {
    id: 'slow-apply',
    title: 'slow apply',
    says: /apply (?:request|entries) took too long|took too long .*to execute/i,
    severity: 'warning',
    took: { fields: ['took'], text: /took too long [([]([^\s)\]]+)/ },
    means:
      'A request took more than 100 ms in etcd itself: a slow disk, a large answer or too little CPU. Whose: etcdoc diagnose clients.',
  },
  {
    id: 'slow-request',
    title: 'slow request',
    says: /^request stats$/,
    severity: 'warning',
    took: { fields: ['time spent'] },
    means: 'A client waited more than 300 ms for its answer. Who, and for what: etcdoc diagnose clients.',
  },
  {
    id: 'clock',
    title: 'clock difference',
    says: /clock difference against peer|high clock drift/i,
    severity: 'warning',
    // Releases of 3.4 write each under the name of the other. etcd tells of a difference from a second on.
    took: { fields: ['clock-drift', 'rtt'], text: /too high \[([^\s\]]+)/, least: 1 },
    means: 'The clocks of two members differ by more than a second. Compare them: chronyc tracking on both hosts.',
  },
  {
    id: 'lost-leader',
    title: 'leader lost',
    says: /lost leader \w+ at term/i,
    severity: 'warning',
    means:
      'The leader has handed over, or no heartbeat came from it for the election timeout. Writes through this member wait until it has a leader again. If the others have kept theirs, look at the way between them, and see that --heartbeat-interval and --election-timeout are the same on all.',
  },
  {
    id: 'lost-quorum',
    title: 'leader without quorum',
    says: /stepped down to follower since quorum is not active/i,
    severity: 'warning',
    means:
      'It led, and heard nothing of half of the voters or more for the election timeout. Until a leader is elected nothing is written.',
  },
  ...connectionPatterns,
  {
    id: 'snapshot',
    title: 'snapshot sent or received',
    says: /sending merged snapshot|start to send database snapshot|received and saved database snapshot/i,
    severity: 'info',
    means: 'A member was so far behind that it needed the whole database: it was new, or away for long.',
  },
  {
    id: 'election',
    title: 'leader elected',
    says: /raft\.node: \w+ (?:elected leader|changed leader)/i,
    severity: 'info',
    means: 'One belongs to each start. More of them without a restart are the trouble that the other rows explain.',
  },
  started,
];
