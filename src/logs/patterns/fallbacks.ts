import type { LogAdviceId } from '../../model/commands/log-advice.ts';
import {
  etcdErrors,
  findRequestError,
  joinRegexes,
  requestErrors,
  toRejectionKind,
} from '../../model/core/etcd-errors.ts';
import { mapValues } from '../../util/collections.ts';
import type { LogLine } from '../parse/log-entry.ts';
import { reportsFailure } from './about-etcd.ts';
import { clientFailures, type LogKind, type LogPattern } from './log-pattern.ts';

/** Classes of fatal errors that have no pattern. The first match wins, and its first capture group is the subject. */
export const fatalErrors: readonly { readonly id: string; readonly regex: RegExp; readonly advice: LogAdviceId }[] = [
  {
    id: 'file-denied',
    regex: /(?:(\/[^\s:"]{1,300}): )?permission denied/,
    advice: 'exit:file-denied',
  },
  {
    id: 'read-only',
    regex: /(?:(\/[^\s:"]{1,300}): )?read-only file system/,
    advice: 'exit:read-only',
  },
  { id: 'io-error', regex: /input\/output error/, advice: 'exit:io-error' },
  {
    id: 'file-missing',
    regex: /(?:open|stat) (?!\S{0,300}member\/)([^\s:"]{1,300}): no such file or directory/,
    advice: 'exit:file-missing',
  },
  {
    id: 'address-missing',
    regex: /listen tcp\d? (\S{1,99}): bind: cannot assign requested address/,
    advice: 'exit:address-missing',
  },
  {
    id: 'v2-data',
    regex: /disallowed (?:v2 WAL|custom content in v2store)|illegal v2store content/,
    advice: 'exit:v2-data',
  },
  {
    id: 'downgrade',
    regex: /cannot be downgraded|invalid downgrade|version "[\d.]{1,12}" is not supported/,
    advice: 'exit:downgrade',
  },
  {
    id: 'join-rejected',
    regex: /error validating peerURLs|cannot fetch cluster info/,
    advice: 'exit:join-rejected',
  },
  {
    id: 'bad-tls-file',
    regex: /\btls: (?:failed to (?:find|parse)|private key|found a cert)|KeyFile and CertFile|TLS key\/cert/,
    advice: 'exit:bad-tls-file',
  },
  {
    id: 'bad-setting',
    regex: /\bflags?\b|environment variable|initial cluster configuration|\s--[a-z]/,
    advice: 'exit:bad-setting',
  },
  {
    id: 'storage',
    regex: /\b(?:wal|walpb|snap:|snapshot|backend|database|b?bolt|mvcc|freelist|page)(?![\w/-])/i,
    advice: 'exit:storage',
  },
];

export const fatalPattern: LogPattern = {
  id: 'fatal',
  title: 'etcd exited',
  regex: /^/,
  severity: 'critical',
  explains: clientFailures,
  variants: fatalErrors,
  advice: 'exit:fatal',
};

export const otherErrorPattern: LogPattern = {
  id: 'other-error',
  title: 'other error',
  regex: /^/,
  severity: 'warning',
  isFallback: true,
  isTransient: true,
  advice: 'none',
};

export const otherWarningPattern: LogPattern = {
  ...otherErrorPattern,
  id: 'other-warning',
  title: 'other warning',
  minCount: 3,
};

/** Other lines with these errors are about etcd's own requests. For reads, it logs only an invalid token. */
export const rejectionMessage = /^(?:\w+: )?(?:failed to apply request|invalid authentication|invalid auth token)/;

const rejectionPatterns = mapValues(
  requestErrors,
  ({ short }, id): LogPattern => ({
    ...otherWarningPattern,
    id: toRejectionKind(id),
    title: short,
    describe: () => `etcd rejects requests: ${short}`,
    isFallback: undefined,
    advice: `request:${id}`,
  }),
);

/** etcd logs this line for its own requests too, so only the response codes can blame a client. */
const invalidTokenPattern: LogPattern = { ...otherWarningPattern, id: toRejectionKind('invalidToken') };

export function findRejectionPattern(text: string): LogPattern | undefined {
  const id = findRequestError(text);
  return id && rejectionPatterns[id];
}

/** Newer releases log this error at every shutdown. */
const shutdownPattern: LogPattern = {
  id: 'closing',
  title: 'port closed at shutdown',
  regex: /^setting up serving from embedded etcd failed.*(?:server closed|use of closed network connection)/i,
  severity: 'info',
  advice: 'closing',
};

/** Warnings and errors that healthy members log, or that only repeat a line with a pattern. */
const harmless = joinRegexes(
  // Notices about the configuration.
  /deprecated|(?:not|n't) recommended|not cryptographically signed|unrecognized environment variable|check file permission/,
  /ignoring (?:client|peer|key)|found invalid file|ignored file|unexpected non.snap|no data-dir provided|'data-dir' was empty/,
  // A client hung up, or asked for something that no longer exists.
  /context canceled|code = Canceled|transport is closing|client disconnected|; CANCEL|use of closed network connection/,
  /rejected connection|TLS handshake error|grpc: Server\./,
  etcdErrors.leaseNotFound,
  etcdErrors.futureRevision,
  etcdErrors.compacted,
  // "peer unreachable" and "late heartbeat" cover these.
  /TCP streaming connection(?!.*timeout)|failed to get version|cannot get the version of|server is likely overloaded/,
  // Routine work.
  /schema version|consistent index was never saved|grpc service status changed|higher-versioned member/,
  /is not up-to-date|has a higher version/,
  /learner is not ready|server has stopped|server is stopp|alarm disarmed/,
  etcdErrors.learnerNotReady,
);

/** Classifies a line without a pattern. Old releases write no level to the journal, so the words decide. */
export function matchFallback(text: string, level: LogLine['level']): LogPattern | undefined {
  if (level === 'fatal') return fatalPattern;
  if (level === 'info' || level === 'debug' || (level === 'unknown' && !reportsFailure(text))) return undefined;
  if (shutdownPattern.regex.test(text)) return shutdownPattern;
  if (harmless.test(text)) return undefined;
  if (/^(?:auth: )?invalid auth token/.test(text)) return invalidTokenPattern;
  const rejection = rejectionMessage.test(text) ? findRejectionPattern(text) : undefined;
  return rejection ?? (level === 'error' ? otherErrorPattern : otherWarningPattern);
}

/** Installers retry a join until etcd accepts it, and a removed member keeps connecting until it has noticed. */
const routineFailure = /rejecting member (?:add|promote)|because it was removed/;

/** etcd logs much routine work as a warning. Unless an unknown line reports a failure, it only explains a symptom. */
export const isOnlyContext = ({ isFallback }: LogKind, { level, message, fields }: LogLine): boolean =>
  isFallback === true &&
  (routineFailure.test(message) || !('error' in fields || reportsFailure(`${level} ${message}`)));
