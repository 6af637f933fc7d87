import { etcdErrors, joinRegexes, memberRefusal } from '../../model/core/etcd-errors.ts';
import { findClientProgram } from '../parse/client-programs.ts';
import type { LogLine } from '../parse/log-entry.ts';
import { decisiveMessage, perfFailure, reportsFailure, serverMessage, stalledLearner } from './about-etcd.ts';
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
  advice: 'client-exit',
};

export const managerFailedKind: LogKind = {
  id: 'manager-failed',
  title: 'service failed',
  severity: 'critical',
  advice: 'manager-failed',
};

/** What K3s, RKE2, the API server, Patroni and other clients log about etcd. The first match wins. */
const clientPatterns: readonly LogPattern[] = [
  {
    id: 'backup-failed',
    title: 'backup failed',
    regex: /(?:fail|error|unable).{0,40}etcd snapshot/i,
    severity: 'warning',
    advice: 'backup-failed',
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
    advice: 'not-a-member',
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
        advice: 'duplicate-name',
      },
    ],
    advice: 'join-failed',
  },
  {
    id: 'learner-stalled',
    title: 'learner not catching up',
    regex: joinRegexes(stalledLearner, /Removed learner \S+ from etcd/),
    severity: 'warning',
    isTransient: true,
    minCount: 3,
    advice: 'learner-stalled',
  },
  {
    id: 'client-v2-api',
    title: 'v2 API not served',
    regex: /\/v2\b.{0,200}\b404\b/,
    severity: 'warning',
    explains: clientFailures,
    describe: () => 'the client uses the v2 API (/v2), which this etcd does not serve',
    advice: 'client-v2-api',
  },
  {
    id: 'client-no-gateway',
    title: 'HTTP gateway not served',
    regex: /\/v3(?:alpha|beta)?\b.{0,200}\b404\b/,
    severity: 'warning',
    explains: clientFailures,
    advice: 'client-no-gateway',
  },
  {
    id: 'client-tls',
    title: 'TLS handshake failed',
    regex: /x509: |\btls: |SSLError|HTTP response to HTTPS client/,
    severity: 'warning',
    explains: ['join-failed', ...clientFailures],
    advice: 'client-tls',
  },
  {
    id: 'lease-lost',
    title: 'leader lease lost',
    regex: /leader ?election lost|demot\w+ self because .{0,40}DCS/,
    severity: 'critical',
    advice: 'lease-lost',
  },
  {
    id: 'client-leader-changed',
    title: 'request interrupted by an election',
    regex: etcdErrors.leaderChanged,
    severity: 'warning',
    isTransient: true,
    minCount: 3,
    advice: 'client-leader-changed',
  },
  {
    id: 'perf-failed',
    title: 'etcdctl check perf failed',
    regex: perfFailure,
    severity: 'warning',
    duration: { fields: [], text: /too long: (\S+)/ },
    advice: 'perf-failed',
  },
  {
    id: 'client-unreachable',
    title: 'etcd unreachable',
    regex:
      /connection (?:refused|reset)|no route to host|network is unreachable|dial tcp .{1,99} timeout|ConnectTimeout/i,
    severity: 'warning',
    isTransient: true,
    explains: ['join-failed', 'client-timeout', ...clientExits],
    advice: 'client-unreachable',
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
    advice: 'client-timeout',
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
  advice: 'none',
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
