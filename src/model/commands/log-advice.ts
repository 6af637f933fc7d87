import { getOwn } from '../../util/json.ts';
import { type RequestErrorId, requestErrors } from '../core/etcd-errors.ts';
import type { LoggedAdvice } from '../sample/log-sample.ts';
import { type ExitAdviceId, formatExitAdvice, isExitAdviceId } from './exit-advice.ts';

/** Log patterns and samples name their advice by this id. Exits and rejected requests have their own tables. */
export type LogAdviceId = keyof typeof logAdvice | `exit:${ExitAdviceId}` | `request:${RequestErrorId}`;

/** Returns undefined for `none`, and for an id from a newer release. */
export function formatLogAdvice(adviceId: string): string | undefined {
  const [table, id = ''] = adviceId.split(':');
  if (table === 'exit') return isExitAdviceId(id) ? formatExitAdvice(id) : undefined;
  if (table !== 'request') return getOwn(logAdvice, adviceId);
  const error = getOwn(requestErrors, id);
  return error && `${error.advice}.`;
}

export const findLoggedAdvice = ({ adviceId = 'none', advice }: LoggedAdvice): string | undefined =>
  formatLogAdvice(adviceId) ?? advice;

export const listAdvice = 'Paginate large lists, or replace them with a watch.';

/** What each known log message means, and what to do about it. */
const logAdvice = {
  none: undefined,
  'large-responses': `These requests were probably slow because of their size. ${listAdvice} To find the client, run etcdoc diagnose clients.`,

  // The server
  start:
    'Each line is one start of the process. For an unplanned start, the preceding lines show why etcd exited. If they show nothing, it was killed: by the OOM killer (dmesg | grep -i oom) or after a failed probe.',
  'lost-leader':
    'The leader stepped down, or sent no heartbeat within the election timeout. Writes through this member wait until it has a leader again. If the others kept their leader, check the network, and that --heartbeat-interval and --election-timeout match on all members.',
  'no-leader':
    'The member asked for votes and got no majority, so it cannot serve requests. Check that the other members are running and that their peer ports are reachable: etcdoc diagnose network.',
  'lost-quorum':
    'The leader heard from too few voters within the election timeout. Writes stop until a new leader is elected.',
  'forced-new-cluster':
    'This start removed all other members. Remove the flag after one start, or the next start will do so again.',
  'database-locked':
    'Stop any other process that has the database open (fuser -v DATA-DIR/member/snap/db). If there is none, wait until etcd has loaded it.',
  corrupt: 'A member holds different data than the others. Compare all members with etcdoc diagnose hashkv.',
  'no-space':
    'The database has reached its quota. etcd rejects writes until you compact, defragment and disarm the alarm.',
  'cluster-mismatch':
    'This member and a peer are in different clusters. Compare their member lists (etcdoc check on each host) before you change a data directory: either side can be the wrong one.',
  defrag:
    'A member serves no requests while it is defragmented. If nobody ran it by hand, look for a cron job or an operator, and schedule it for a quiet time.',
  'snapshot-failed':
    "A member needs the whole database and did not get it. If this repeats, check the receiver's free disk space, and look for a proxy or firewall that closes long connections to its peer port.",
  'slow-fsync':
    'A WAL write took more than a second; etcd needs less than 10 ms (p99). To find other writers, run etcdoc diagnose disk.',
  'late-heartbeat':
    'The leader was too busy to send heartbeats, usually because of a slow disk or too little CPU. Followers then start an election.',
  'slow-read-index': 'Linearizable reads had to wait for raft, which a slow disk or too little CPU can delay.',
  'slow-apply':
    'A request took more than 100 ms inside etcd, because of a slow disk, a large response or too little CPU. To find the client, run etcdoc diagnose clients.',
  'slow-request': 'A client waited more than 300 ms for a response. To find it, run etcdoc diagnose clients.',
  clock: 'The clocks of two members differ by more than a second. Run chronyc tracking on both hosts.',
  'not-published':
    'The member could not publish itself to the cluster in time, and serves no clients until it does. Either there was no leader, or its messages do not reach the leader. See the rows about peers and certificates.',
  snapshot: 'A member lagged so far that it needed the whole database. It was new, or down for a long time.',
  election:
    'One election per start is normal. Further elections without a restart are caused by the problems in the other rows.',

  // Its connections
  'certificate-not-yet-valid': 'The certificate is not valid yet. Check the clocks of this host and of the issuer.',
  'certificate-expired':
    'Renew that certificate, or its CA if that has expired, and restart the program that uses it. If the dates look wrong, check the clock.',
  'name-not-resolved':
    "Fix the DNS record or the name in the URL. In Kubernetes, a member's name resolves only while its pod exists, and its headless Service needs publishNotReadyAddresses.",
  'peer-address':
    "A peer's certificate does not include the address that it is reached at or connects from, so these members cannot communicate. Reissue it with that address.",
  'key-usage':
    'A certificate lacks the required key usage. A peer certificate needs both serverAuth and clientAuth, or the members cannot communicate. A client certificate needs clientAuth, and so does the server certificate for its gRPC gateway.',
  'rejected-by-peer':
    "A peer rejects this member's certificate. Run etcdoc diagnose logs on that peer, whose log has the reason.",
  'peer-tls-unknown-ca':
    "A peer's certificate is not signed by a CA in --peer-trusted-ca-file. Reissue it, or add its CA to that file. etcd trusts a replaced CA file only after a restart.",
  'peer-name-rejected':
    "A peer's certificate does not match --peer-cert-allowed-cn or --peer-cert-allowed-hostname. Correct one of them.",
  'peer-certificate-revoked': "A peer's certificate is listed in --peer-crl-file. Issue a new one.",
  'peer-tls': 'This member rejects the certificate of a peer. Check its addresses, key usage, expiry and CA.',
  'peer-scheme':
    'If this repeats every second, give --listen-peer-urls the scheme that the member list has. To switch to TLS, run etcdctl member update for one member at a time before you restart it.',
  'tls-refused-unknown-ca':
    'A certificate was signed by a CA that etcd does not trust. etcd reads its CA file only at startup: if the CA was replaced since then, restart the members one at a time. Otherwise, the client has the wrong certificate.',
  'tls-refused':
    "A connection had no acceptable certificate, did not use TLS, or rejected etcd's certificate. This is usually a client with the wrong certificates, or a port scan. Before 3.5, the log does not distinguish clients from peers.",
  'network-full':
    'Messages to a peer were dropped because they could not be sent fast enough. The peer is hung, or the network is overloaded.',
  'peer-lost':
    'A peer did not respond. Check that it is running and that its peer port is reachable: etcdoc diagnose network.',

  // Its clients and supervisors
  'client-exit':
    "The error is this program's, not etcd's. Fix it, and run etcdoc check to see whether etcd is healthy.",
  'manager-failed':
    'The program that manages etcd exited, and the log has no fatal line from it. Look at its last lines before that, and at the kernel log for an OOM kill.',
  'backup-failed':
    'K3s or RKE2 could not save, upload or list a snapshot. To find the newest one, run etcdoc diagnose backup.',
  'not-a-member':
    "The node's IP address or name has changed. Give it the old one back. Otherwise, join it as a new server if the others have quorum (etcdoc rescue member NAME). If it is the only server, copy its data directory and start it once with --cluster-reset.",
  'duplicate-name':
    'The member list already has this name or address. Give the server a unique one, or remove the old member if this host replaces it (etcdoc rescue member NAME).',
  'join-failed':
    'etcd rejects a new member while another one is unreachable or still joining. Run etcdoc check on an existing server, and check that ports 2379 and 2380 are open between the servers.',
  'learner-stalled':
    'Check that etcd runs on the joining server, and that ports 2379 and 2380 are open between the servers.',
  'client-v2-api': "Switch the client to the v3 API. In Patroni's config, use etcd3: instead of etcd:.",
  'client-no-gateway': 'Set enable-grpc-gateway: true for etcd, and check that the client uses the path /v3.',
  'client-tls':
    'Check the CA, certificate and URL scheme that the client uses. For details, run etcdoc check with the same endpoint and files.',
  'lease-lost':
    'The program could not renew its lease in time, usually because etcd was slow or had no quorum. Run etcdoc check.',
  'client-leader-changed':
    'Retry the request. One election is normal when the leader stops. If it repeats, run etcdoc check.',
  'perf-failed':
    'The cluster was too slow for the test load, usually because of a disk. Run etcdoc diagnose fsync on each host.',
  'client-unreachable': 'Check that etcd is running and listens on that address, and that no firewall blocks it.',
  'client-timeout': 'etcd was slow, had no leader or was not running. To find out which, run etcdoc check on its host.',

  // The host
  'supervisor-report':
    'Check whether etcd runs now. To find out why it last exited, run etcdoc diagnose logs on its host.',
  'kernel-memory': 'Check whether etcd still runs, and how much memory its host, service or container has.',
  'kernel-disk': "Check the disk of etcd's data directory, and whether its file system is still writable.",
  'kernel-denial': "Check the SELinux labels or the AppArmor profile for etcd's files and ports.",
  'kernel-hung-task':
    'The usual cause is a disk that does not respond, or a paused VM. Read the call trace after that line.',
  'kernel-crash':
    "Check whether etcd runs again. If it keeps crashing, check its binary, its database and the host's memory.",
  'kernel-other': 'Check whether etcd still runs, and read the kernel log around that line.',

  // Starts and exits
  closing: 'etcd logs this error at every shutdown. It is harmless.',
  'api-server-slow':
    'A Kubernetes API request took more than 500 ms. If etcd logged nothing slow at that time, the cause is a large response, a webhook or the API server itself.',
  'service-timeout':
    'systemd killed etcd because starting or stopping took too long. Startup lasts until the member has a leader, so start the other members too.',
  killed:
    'etcd received SIGKILL: from the OOM killer (see the kernel log), from kubelet or systemd after a slow stop, or from a person.',
  'service-failed': 'The service exited abnormally. See the preceding log lines.',
  stopped:
    'etcd was asked to stop, or its host shut down. Kubelet stops it when its manifest changes or its probe fails.',
  'unfinished-start':
    'etcd started, but never logged "ready to serve client requests". Unless the log is cut short, it was waiting for its database, for DNS or for a majority of members.',
  restarted: 'The restart counter shows how often etcd has exited since it was last started by hand or at boot.',
  suppressed: 'journald rate-limits the lines of a service.',
  'overlapping-stops':
    'A majority of the members must keep running. Restart one member at a time, and wait until it serves clients before you stop the next one.',
} as const;
