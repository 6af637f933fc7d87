import * as z from 'zod';
import {
  certificateUsages,
  type KnownPeer,
  type PeerCertificate,
  type PeerPortSample,
  portStates,
} from '../../model/sample/peer-port-sample.ts';
import { mostMembers } from '../../model/sample/sample.ts';
import { type PeerTlsSample, peerTlsStates } from '../../model/sample/tls-sample.ts';
import { type FieldsOf, text, texts, time } from './recorded-fields.ts';

const certificate = z.object({
  subject: text,
  issuer: text,
  names: texts,
  fitsHost: z.boolean(),
  usages: z.array(z.enum(certificateUsages)).max(certificateUsages.length),
  notBefore: time,
  notAfter: time,
  isOfOurCa: z.boolean().optional(),
} satisfies FieldsOf<PeerCertificate>);

export const peerTls = z.object({
  at: time,
  state: z.enum(peerTlsStates),
  certificate: certificate.optional(),
  chainNames: texts.optional(),
  trustedNames: texts.optional(),
} satisfies FieldsOf<PeerTlsSample>);

const knownPeer = z.object({ name: text, peerUrls: texts, clientUrls: texts } satisfies FieldsOf<KnownPeer>);

export const peerPort = z.object({
  at: time,
  url: text,
  state: z.enum(portStates),
  clientState: z.enum(portStates).optional(),
  certificate: certificate.optional(),
  wantsCertificate: z.boolean().optional(),
  members: z.array(knownPeer).max(mostMembers).optional(),
  foundAt: text.optional(),
} satisfies FieldsOf<PeerPortSample>);
