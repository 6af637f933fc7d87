import * as z from 'zod';
import { certificateUsages, maxPolledMembers } from '../field-values.ts';
import { zText, zTexts, zTime, zUnsigned } from './fields.ts';

export const peerCertificateSchema = z.object({
  subject: zText,
  issuer: zText,
  /** The subject alternative names. */
  names: zTexts,
  /** Whether the certificate is valid for the probed host. */
  fitsHost: z.boolean(),
  /** The extended key usages. An unrestricted certificate has both. */
  usages: z.array(z.enum(certificateUsages)).max(certificateUsages.length),
  notBefore: zTime,
  notAfter: zTime,
  /** Whether the CA in --cacert signed the certificate. Undefined without --cacert. */
  isOfOurCa: z.boolean().optional(),
});

export const knownPeerSchema = z.object({ name: zText, peerUrls: zTexts, clientUrls: zTexts });

export const unresolvedNamesSchema = z.object({
  names: zTexts,
  /** Whether the members presumably get the same result: one runs on this host, or other peer names resolve. */
  isConclusive: z.boolean(),
});

/**
 * The result of a connection attempt. The port speaks HTTP or TLS (`answers`), accepts but sends nothing (`silent`), or
 * accepts and hangs up (`closes`). `unreachable` covers no route, DNS failures and timeouts.
 */
const portStates = ['answers', 'silent', 'closes', 'refuses', 'unreachable'] as const;

export const peerPortSampleSchema = z.object({
  at: zTime,
  url: zText,
  state: z.enum(portStates),
  /** The state of the client port, which is probed only if the member does not respond. */
  clientState: z.enum(portStates).optional(),
  certificate: peerCertificateSchema.optional(),
  /** Whether the server closed the connection because etcdoc presented no certificate. */
  wantsCertificate: z.boolean().optional(),
  /** The member list, if the peer port serves it without authentication. */
  members: z.array(knownPeerSchema).max(maxPolledMembers).optional(),
  /** Set if etcd responds on the same port of the member's client host instead. */
  foundAt: zText.optional(),
  /** Without a member list: the local etcd that owns the client port, if it is stopped (state T). */
  stoppedPid: zUnsigned.optional(),
  /** Set if any name in the cluster's peer URLs does not resolve on etcdoc's host. */
  unresolved: unresolvedNamesSchema.optional(),
});

const peerTlsStates = ['pending', 'read', 'unreachable', 'internal-error'] as const;

export const peerTlsSampleSchema = z.object({
  at: zTime,
  state: z.enum(peerTlsStates),
  certificate: peerCertificateSchema.optional(),
  /** The common names of all subjects and issuers in the certificate chain. */
  chainNames: zTexts.optional(),
  /** The common names of the CAs that the process accepts from its peers. */
  trustedNames: zTexts.optional(),
});
