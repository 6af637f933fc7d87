import { alarmMessages, joinRegexes } from '../../model/core/etcd-errors.ts';
import { connectionPatterns } from './connections.ts';
import {
  clientFailures,
  failedStart,
  type LogPattern,
  leaderLoss,
  noService,
  peerLoss,
  slowRequests,
} from './log-pattern.ts';

export const dataLostPattern: LogPattern = {
  id: 'data-lost',
  title: 'data lost',
  regex: /tocommit\(\d+\) is out of range|has already been bootstrapped/,
  severity: 'critical',
  advice: 'exit:data-lost',
};

export const startPattern: LogPattern = {
  id: 'start',
  title: 'etcd started',
  regex: /starting an etcd server|^etcdmain: etcd Version:|^etcd Version:/i,
  severity: 'info',
  advice: 'start',
};

export const lostLeaderPattern: LogPattern = {
  id: 'lost-leader',
  isMeasured: true,
  isTransient: true,
  title: 'leader lost',
  regex: /lost leader \w+ at term/i,
  severity: 'warning',
  advice: 'lost-leader',
};

export const noLeaderPattern: LogPattern = {
  id: 'no-leader',
  isMeasured: true,
  title: 'election without a winner',
  regex: /is starting a new election at term/,
  severity: 'critical',
  minCount: 3,
  isTransient: true,
  explains: [...noService, ...slowRequests],
  advice: 'no-leader',
};

export const lostQuorumPattern: LogPattern = {
  id: 'lost-quorum',
  isMeasured: true,
  explains: ['lost-leader', ...noService, ...slowRequests],
  title: 'leader without quorum',
  regex: /stepped down to follower since quorum is not active/i,
  severity: 'warning',
  advice: 'lost-quorum',
};

export const forcedClusterPattern: LogPattern = {
  id: 'forced-new-cluster',
  title: 'started with --force-new-cluster',
  regex: /forcing restart (?:of )?member/,
  severity: 'warning',
  advice: 'forced-new-cluster',
};

/** The first match wins, so more specific patterns come first. */
export const logPatterns: readonly LogPattern[] = [
  {
    id: 'disk-full',
    explains: ['damaged-file', 'snapshot-failed', ...peerLoss],
    title: 'disk full',
    regex: /no space left on device/i,
    severity: 'critical',
    advice: 'exit:disk-full',
  },
  dataLostPattern,
  {
    id: 'open-files',
    explains: peerLoss,
    title: 'too many open files',
    regex: /too many open files/i,
    severity: 'critical',
    advice: 'exit:open-files',
  },
  {
    id: 'database-locked',
    explains: failedStart,
    title: 'database locked or slow to open',
    describe: () => 'the database is locked by another process, or slow to open',
    regex: /db file is flocked by another process|another etcd process is using .* holds the file lock/i,
    severity: 'warning',
    advice: 'database-locked',
  },
  {
    id: 'damaged-file',
    title: 'damaged file',
    regex: joinRegexes(
      /crc mismatch|checksum mismatch|snap file is corrupt|invalid database|wal: max entry size limit exceeded/,
      // bbolt's panics, and Go's fault when part of the mapped file is missing or unreadable.
      /freepages: |already freed|page expected to be|invalid freelist|fatal error: fault/,
    ),
    severity: 'critical',
    advice: 'exit:damaged-file',
  },
  {
    id: 'database-too-old',
    title: 'database older than raft snapshot',
    regex:
      /failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\])|database file \(.{1,999}\) does not match with snapshot/,
    severity: 'critical',
    advice: 'exit:database-too-old',
  },
  {
    id: 'corrupt',
    isMeasured: true,
    explains: clientFailures,
    title: 'data inconsistency',
    regex: joinRegexes(
      alarmMessages.CORRUPT,
      /alarm raised.* CORRUPT|(?:^|(?:due to|etcd cluster:) .*)alarm: ?CORRUPT/,
      /data inconsistency|hash mismatch|failed compaction hash check/,
      /different hash values|hashes must match|revision from follower must be less/,
      /mismatched hashes|, expected hash \d|'s hash \d+ != |from member \w+, expected at most/,
    ),
    severity: 'critical',
    advice: 'corrupt',
  },
  {
    id: 'no-space',
    isMeasured: true,
    explains: clientFailures,
    title: 'quota exceeded',
    regex: joinRegexes(
      alarmMessages.NOSPACE,
      /alarm raised.* NOSPACE|(?:^|(?:due to|etcd cluster:) .*)alarm: ?NOSPACE|exceeded backend quota/,
    ),
    severity: 'critical',
    advice: 'no-space',
  },
  {
    id: 'cluster-mismatch',
    explains: peerLoss,
    title: 'cluster id mismatch',
    regex: /cluster id mismatch/i,
    describe: (_, { fields }) => {
      const [own, other] = [fields['local-member-cluster-id'], fields['remote-peer-cluster-id']];
      return own && other ? `cluster id mismatch: this member is in ${own}, and a peer in ${other}` : undefined;
    },
    severity: 'critical',
    advice: 'cluster-mismatch',
  },
  {
    id: 'removed',
    title: 'member removed',
    regex: /the member has been permanently removed|removed itself from the cluster|tombstone file has been detected/i,
    severity: 'critical',
    advice: 'exit:removed',
  },
  {
    id: 'unknown-flag',
    title: 'unknown flag',
    regex: /flag provided but not defined/,
    extractSubject: (text) => /not defined: -+([\w.-]{1,80})/.exec(text)?.[1]?.replace(/^/, '--'),
    severity: 'critical',
    advice: 'exit:unknown-flag',
  },
  {
    id: 'address-in-use',
    title: 'address in use',
    regex: /listen tcp\d? \S{1,99}: bind: address already in use/,
    extractSubject: (text) => /listen tcp\d? (\S{1,99}): bind/.exec(text)?.[1],
    severity: 'critical',
    advice: 'exit:address-in-use',
  },
  {
    id: 'defrag',
    title: 'defragmentation',
    regex: /^(?:finished defragmenting directory|defragmented)$/,
    severity: 'info',
    duration: { fields: ['took'] },
    explains: ['late-heartbeat', ...slowRequests],
    advice: 'defrag',
  },
  {
    id: 'snapshot-failed',
    isMeasured: true,
    title: 'snapshot transfer failed',
    regex: joinRegexes(
      /failed to send database snapshot(?! to writer)|failed to save incoming database snapshot/,
      /database snapshot \[.{1,99}\] failed to be sent out|failed to save KV snapshot/,
    ),
    severity: 'warning',
    explains: [...peerLoss, ...slowRequests],
    advice: 'snapshot-failed',
  },
  {
    id: 'slow-fsync',
    isMeasured: true,
    explains: ['late-heartbeat', 'network-full', 'killed', ...leaderLoss, ...slowRequests],
    title: 'slow fdatasync',
    regex: /slow fdatasync|sync duration of/i,
    severity: 'warning',
    duration: { fields: ['took'], text: /sync duration of ([^\s,]+)/ },
    advice: 'slow-fsync',
  },
  {
    id: 'late-heartbeat',
    isMeasured: true,
    countedBy: 'heartbeatFailuresPerSecond',
    explains: [...leaderLoss, ...slowRequests],
    title: 'late heartbeat',
    regex: /failed to send out heartbeat on time/i,
    severity: 'warning',
    duration: { fields: ['exceeded-duration'], text: /timeout for ([^\s,)]+)/ },
    advice: 'late-heartbeat',
  },
  {
    id: 'slow-read-index',
    isMeasured: true,
    countedBy: 'slowReadIndexPerSecond',
    isTransient: true,
    title: 'slow read index',
    regex: /ReadIndex response took too long|timed out waiting for read index|read indexes queueing up/i,
    severity: 'warning',
    advice: 'slow-read-index',
    peerAdvice: 'So can a slow network or a missing leader.',
  },
  {
    id: 'slow-apply',
    isMeasured: true,
    countedBy: 'slowApplyPerSecond',
    explains: ['slow-request', 'api-server-slow', 'client-timeout', 'lease-lost'],
    title: 'slow apply',
    regex: /apply (?:request|entries) took too long|took too long .*to execute/i,
    severity: 'warning',
    duration: { fields: ['took'], text: /took too long [([]([^\s)\]]+)/ },
    advice: 'slow-apply',
  },
  {
    id: 'slow-request',
    isMeasured: true,
    countedBy: 'slowApplyPerSecond',
    title: 'slow request',
    regex: /^request stats$/,
    severity: 'warning',
    duration: { fields: ['time spent'] },
    advice: 'slow-request',
  },
  {
    id: 'clock',
    isMeasured: true,
    title: 'clock drift',
    regex: /clock difference against peer|high clock drift/i,
    severity: 'warning',
    // 3.4 swaps the names of these two fields. etcd reports drift only from one second on.
    duration: { fields: ['clock-drift', 'rtt'], text: /too high \[([^\s\]]+)/, minSeconds: 1 },
    advice: 'clock',
  },
  lostLeaderPattern,
  noLeaderPattern,
  lostQuorumPattern,
  ...connectionPatterns,
  {
    id: 'not-published',
    isMeasured: true,
    isTransient: true,
    explains: failedStart,
    title: 'failed to join at startup',
    regex: /failed to publish local member|publish error/i,
    severity: 'warning',
    advice: 'not-published',
  },
  forcedClusterPattern,
  {
    id: 'snapshot',
    title: 'snapshot transfer',
    regex: /sending merged snapshot|start to send database snapshot|received and saved database snapshot/i,
    severity: 'info',
    advice: 'snapshot',
  },
  {
    id: 'election',
    title: 'leader elected',
    regex: /raft\.node: \w+ (?:elected leader|changed leader)/i,
    severity: 'info',
    advice: 'election',
  },
  startPattern,
];
