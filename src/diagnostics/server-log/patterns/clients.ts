import {
  decisiveMessage,
  perfFailure,
  reportsFailure,
  serverMessage,
  stalledLearner,
} from '../../../inspect/model/about-etcd.ts';
import { etcdErrors, joinRegexes, memberRefusal } from '../../../model/core/etcd-errors.ts';
import { findClientProgram } from '../parse/client-programs.ts';
import type { LogLine } from '../parse/log-entry.ts';
import { findRejectionPattern } from './fallbacks.ts';
import { clientExits, clientFailures, type LogKind, type LogPattern, peerLoss } from './log-pattern.ts';
import { logPatterns } from './server.ts';

/** A client logs these errors in the same words as etcd. */
const sharedIds = ['corrupt', 'no-space', 'cluster-mismatch', 'removed', 'certificate-expired', 'name-not-resolved'];

export const clientExitPattern: LogPattern = {
  id: 'client-exit',
  title: 'client exited',
  regex: /^/,
  severity: 'critical',
  advice: "The error is this program's, not etcd's. Fix it, and run etcdoc check to see whether etcd is healthy.",
};

export const managerFailedKind: LogKind = {
  id: 'manager-failed',
  title: 'service failed',
  severity: 'critical',
  advice:
    'The program that manages etcd exited, and the log has no fatal line from it. Look at its last lines before that, and at the kernel log for an OOM kill.',
};

/** What K3s, RKE2, the API server, Patroni and other clients log about etcd. The first match wins. */
const clientPatterns: readonly LogPattern[] = [
  {
    id: 'backup-failed',
    title: 'backup failed',
    regex: /(?:fail|error|unable).{0,40}etcd snapshot/i,
    severity: 'warning',
    advice:
      'K3s or RKE2 could not save, upload or list a snapshot. To find the newest one, run etcdoc diagnose backup.',
  },
  ...logPatterns.filter(({ id }) => sharedIds.includes(id)),
  {
    id: 'not-a-member',
    title: 'server not in member list',
    regex: /not a member of the etcd cluster/,
    severity: 'critical',
    isTransient: true,
    explains: peerLoss,
    describe(text) {
      const [, found, expected] = /Found \[(.{0,999})\], expect: ([^\s"]{1,300})/.exec(text) ?? [];
      const listed = found?.split(' ').find((member) => member.startsWith(`${expected?.split('=')[0]}=`)) ?? found;
      return listed && `the member list has ${listed}, but this server is now ${expected}`;
    },
    advice:
      "The node's IP address or name has changed. Give it the old one back. Otherwise, join it as a new server if the others have quorum (etcdoc rescue member NAME). If it is the only server, copy its data directory and start it once with --cluster-reset.",
  },
  {
    id: 'join-failed',
    title: 'failed to join',
    regex: joinRegexes(memberRefusal, /duplicate node name|etcd (?:cluster )?join failed/),
    severity: 'critical',
    isTransient: true,
    explains: clientFailures,
    variants: [
      {
        regex: /duplicate node name|already exists/,
        advice:
          'The member list already has this name or address. Give the server a unique one, or remove the old member if this host replaces it (etcdoc rescue member NAME).',
      },
    ],
    advice:
      'etcd rejects a new member while another one is unreachable or still joining. Run etcdoc check on an existing server, and check that ports 2379 and 2380 are open between the servers.',
  },
  {
    id: 'learner-stalled',
    title: 'learner not catching up',
    regex: joinRegexes(stalledLearner, /Removed learner \S+ from etcd/),
    severity: 'warning',
    isTransient: true,
    minCount: 3,
    advice: 'Check that etcd runs on the joining server, and that ports 2379 and 2380 are open between the servers.',
  },
  {
    id: 'client-v2-api',
    title: 'v2 API not served',
    regex: /\/v2\b.{0,200}\b404\b/,
    severity: 'warning',
    explains: clientFailures,
    describe: () => 'the client uses the v2 API (/v2), which this etcd does not serve',
    advice: "Switch the client to the v3 API. In Patroni's config, use etcd3: instead of etcd:.",
  },
  {
    id: 'client-no-gateway',
    title: 'HTTP gateway not served',
    regex: /\/v3(?:alpha|beta)?\b.{0,200}\b404\b/,
    severity: 'warning',
    explains: clientFailures,
    advice: 'Set enable-grpc-gateway: true for etcd, and check that the client uses the path /v3.',
  },
  {
    id: 'client-tls',
    title: 'TLS handshake failed',
    regex: /x509: |\btls: |SSLError|HTTP response to HTTPS client/,
    severity: 'warning',
    explains: ['join-failed', ...clientFailures],
    advice:
      'Check the CA, certificate and URL scheme that the client uses. For details, run etcdoc check with the same endpoint and files.',
  },
  {
    id: 'lease-lost',
    title: 'leader lease lost',
    regex: /leader ?election lost|demot\w+ self because .{0,40}DCS/,
    severity: 'critical',
    advice:
      'The program could not renew its lease in time, usually because etcd was slow or had no quorum. Run etcdoc check.',
  },
  {
    id: 'client-leader-changed',
    title: 'request interrupted by an election',
    regex: etcdErrors.leaderChanged,
    severity: 'warning',
    isTransient: true,
    minCount: 3,
    advice: 'Retry the request. One election is normal when the leader stops. If it repeats, run etcdoc check.',
  },
  {
    id: 'perf-failed',
    title: 'etcdctl check perf failed',
    regex: perfFailure,
    severity: 'warning',
    duration: { fields: [], text: /too long: (\S+)/ },
    advice:
      'The cluster was too slow for the test load, usually because of a disk. Run etcdoc diagnose fsync on each host.',
  },
  {
    id: 'client-unreachable',
    title: 'etcd unreachable',
    regex:
      /connection (?:refused|reset)|no route to host|network is unreachable|dial tcp .{1,99} timeout|ConnectTimeout/i,
    severity: 'warning',
    isTransient: true,
    explains: ['join-failed', 'client-timeout', ...clientExits],
    advice: 'Check that etcd is running and listens on that address, and that no firewall blocks it.',
  },
  {
    id: 'client-timeout',
    title: 'no response from etcd',
    regex: /deadline exceeded|timed out|no leader|waiting (?:on|for) etcd/i,
    severity: 'warning',
    isTransient: true,
    minCount: 3,
    explains: clientExits,
    describe: (text) => (etcdErrors.noLeader.test(text) ? 'a member had no leader' : undefined),
    advice: 'etcd was slow, had no leader or was not running. To find out which, run etcdoc check on its host.',
  },
];

const otherClientErrorPattern: LogPattern = {
  id: 'client-error',
  title: 'other client error',
  regex: /^/,
  severity: 'warning',
  minCount: 3,
  isFallback: true,
  isTransient: true,
  advice: '',
};

/** The client hung up, or the kubelet could not report on etcd's pod to the API server. */
const harmless =
  /context canceled|operation was canceled|use of closed network connection|mirror pod|(?:write|rejected) event\b(?!.*etcdserver: )/i;

/** Healthy clusters log these too, or they are errors of the API server's port. Whoever quotes one was affected. */
const harmlessInLog = joinRegexes(
  harmless,
  etcdErrors.compacted,
  etcdErrors.learnerNotReady,
  /(?:127\.0\.0\.1|\[::1\]):(?:644[34]|9345)\b(?!.*etcdserver: )/,
);

/** K3s and Patroni log many failures at level info, so the words count as well as the level. */
export function matchClientPattern(text: string, { level, program, quotedIn }: LogLine): LogPattern | undefined {
  const findIn = (patterns: readonly LogPattern[]) => patterns.find(({ regex }) => regex.test(text));
  const runsEtcd = findClientProgram(program)?.managesEtcd === true;
  const known = serverMessage.test(text) ? findIn(logPatterns) : findIn(clientPatterns);
  if (level === 'fatal') return known ?? (runsEtcd ? findIn(logPatterns) : undefined) ?? clientExitPattern;
  if ((quotedIn === undefined ? harmlessInLog : harmless).test(text) && !decisiveMessage.test(text)) return undefined;
  if (known !== undefined || (level === 'info' && !reportsFailure(text))) return known;
  return (text.includes('etcdserver: ') && findRejectionPattern(text)) || otherClientErrorPattern;
}
