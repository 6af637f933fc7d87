import * as z from 'zod';
import { errorKinds } from '../field-values.ts';
import { zText } from './fields.ts';

/** Why a TLS connection failed. `server` is etcd, and `client` is etcdoc. */
export const tlsErrorCodes = [
  'server-cert-expired',
  'server-cert-not-yet-valid',
  'server-ca-expired',
  'server-ca-unknown',
  'server-auto-tls',
  'server-name-mismatch',
  // etcd sends this alert when it cannot load its certificate or key.
  'server-internal-error',
  'client-cert-missing',
  'client-cert-expired',
  'client-cert-not-yet-valid',
  'client-cert-usage',
  'client-cert-rejected',
  'client-ca-unknown',
  // The server rejects the CA that also signed its own certificate.
  'shared-ca-unknown',
  // Like `shared-ca-unknown`, but the server's CA file has changed since it started.
  'ca-not-reloaded',
  'not-tls',
  'tls-version',
] as const;

/** Distinctions within a kind. Kinds are part of recordings and /metrics and cannot be split, so new cases go here. */
const errorCodes = [
  // The host is up, and nothing listens on the port.
  'port-closed',
  'no-route',
  // A local firewall or sandbox forbids the connection.
  'connect-forbidden',
  // The TCP handshake got no response. The kernel completes it even for a frozen process.
  'connect-timeout',
  // A metrics request timed out on a port that is known to be open, so no firewall is to blame.
  'response-timeout',
  // A plain-text connection was closed before any response, which a TLS server also does.
  'maybe-tls',
  'grpc-only',
  // The endpoint is etcd's gRPC proxy, whose member list has only the proxy.
  'grpc-proxy',
  'other-member',
  'tunnel-opening',
  // The member cannot be queried, and the others have no connection to it. It is down or partitioned.
  'lost-by-peers',
  // The member's port-forward is late or lost, but it was just seen running. The model derives this code.
  'reconnecting',
  // The member responded, but could not log us in or serve the call without a leader.
  'no-leader',
  'password-withheld',
  'user-required',
  'wrong-password',
  'permission-denied',
  // The daemon on the member's host refused to serve its page.
  'token-required',
  ...tlsErrorCodes,
] as const;

/** A later release may add codes. An unknown code is dropped, and the error keeps its kind. */
const zErrorCode = z.enum(errorCodes).optional().catch(undefined);

export const errorProblemSchema = z.object({ text: zText, brief: zText });

const failedAttemptSchema = z.object({ url: zText, code: zErrorCode });

export const sampleErrorSchema = z.object({
  kind: z.enum(errorKinds),
  code: zErrorCode,
  text: zText,
  /** `text` without advice on etcdoc's options, which does not apply to the node's own clients. */
  problem: errorProblemSchema.optional(),
  /** For an error that sums up several URLs: each URL that failed. */
  attempts: z.array(failedAttemptSchema).max(1000).optional(),
});
