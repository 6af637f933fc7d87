import { alarmMessages, etcdErrors, joinRegexes, memberRefusal } from '../../model/core/etcd-errors.ts';

/** Only the server logs these, and each is a critical problem. */
const fatalServerMessage = joinRegexes(
  /request cluster ID mismatch|cluster ID mismatch(?= \(got|, got |: peer\[)|the member has been permanently removed from the cluster/,
  /tocommit\(\d+\) is out of range|member [0-9a-f]{8,16} has already been bootstrapped|found data inconsistency with peers/,
  /walpb: crc mismatch|wal: (?:crc mismatch|max entry size limit exceeded)|freepages: failed to get all reachable pages/,
  /failed to find (?:database snapshot file|\[SNAPSHOT-INDEX\])|member\/(?:wal|snap)\S{0,99}: no space left on device/,
);

/** A log line with one of these is the server's, even if nothing else shows its author. */
export const serverMessage = joinRegexes(
  fatalServerMessage,
  /slow fdatasync|sync duration of|apply (?:request|entries) took too long|took too long \(\S{1,30}\) to execute/,
  /failed to send out heartbeat on time|ReadIndex response took too long|timed out waiting for read index/,
  /prober detected unhealthy|health check for peer \w+ could not connect|clock difference against peer/,
  /failed to publish local member|db file is flocked by another process|is starting a new election at term/,
);

/** These are critical in any text. An alarm with a member ID, or alone in its line, is a row of etcdctl instead. */
export const decisiveMessage = joinRegexes(
  fatalServerMessage,
  ...Object.values(alarmMessages),
  etcdErrors.noLeader,
  /alarm(?<!(?:^\s{0,99}|memberID: ?\S{1,30}\s{1,99})alarm): ?(?:NOSPACE|CORRUPT)\b|not a member of the etcd cluster\. Found/,
);

export const perfFailure =
  /FAIL: (?:Throughput too low|too many errors$|ERROR\(.{1,300}\) -> )|Slowest request took too long: |Stddev too high: /;

export const stalledLearner = /Learner \S{1,300} stalled at RaftAppliedIndex=\d+(?: for \S{1,30}s)?/;

const { leaderChanged, timedOut, tooManyRequests, tooLarge, stopped } = etcdErrors;

/** The known failure messages of etcd, etcdctl, K3s and the API server's `/readyz`. */
export const etcdMessage = joinRegexes(
  decisiveMessage,
  serverMessage,
  leaderChanged,
  timedOut,
  tooManyRequests,
  tooLarge,
  stopped,
  memberRefusal,
  perfFailure,
  stalledLearner,
  /\[-\]etcd[\w-]{0,30} failed.*/,
);

/** This excludes netCDF, the names of gRPC services, and bbolt, which other programs use too. */
export const etcdName = /etcd(?:server: |(?<![a-z]etcd)|(?<=\\netcd))(?!oc|serverpb|[.-]io\/bbolt)/i;

/** A port, unlike a line number, follows an address. */
const etcdPort = /(?:\.\d{1,3}|\]|localhost|(?:\/\/|@|tcp |Addr"?: "|to \{)[\w.-]{1,253}):(?:[123]?2379|2380)\b/;

const etcdPhrase = joinRegexes(
  // kOps runs etcd on these ports.
  /addrConn.{0,99}127\.0\.0\.1:400[12]\b/,
  // etcdctl, etcd's client library, the API server, and K3s and RKE2 use these words for it.
  /rafthttp: |failed to commit proposal|member [\da-f]{12,16} is unhealthy/,
  /retrying of unary invoker|error creating storage factory|test data store connection|tombstone file has been detected/,
  // An excerpt of the API server's log can start after the address in a connection error.
  /Err(?<=^\}\. Err): connection error: /,
  etcdMessage,
);

/** Trying the phrases only where a word starts is several times faster. */
const phraseAtWord = new RegExp(`\\b(?=[a-z]{2})(?:${etcdPhrase.source})`, 'i');

/** Whether a line that etcd did not write is about etcd. No other line can raise a warning by itself. */
export const isAboutEtcd = (text: string): boolean =>
  etcdName.test(text) || (/:[123]?23[78]/.test(text) && etcdPort.test(text)) || phraseAtWord.test(text);

/** A word does not count in a name, path or flag, as the value of a label, or as a field that is zero or empty. */
const failureWord =
  /(?<![\w./#-]|=")(?:fail(?:s|ed|ing|ure)?|error|fatal|panic|cannot|could not|unable|invalid|reject\w{0,3}|refused|timed out|deadline exceeded|expired|crash\w{0,11}|un(?:healthy|available|reachable)|not healthy|is down|no space left)(?![\w/-]|"?[=:] ?(?:0\b|false|null|<nil>|""))|Degraded: /i;

export const reportsFailure = (text: string): boolean => failureWord.test(text);
