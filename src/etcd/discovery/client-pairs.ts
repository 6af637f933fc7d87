import { dirname, join } from 'node:path';
import { readCertificates } from '../../system/pem/pem-files.ts';
import { errorMessage } from '../../text/errors.ts';
import type { HostFiles } from './host-files.ts';

/** A client certificate and its key, as paths on the host. */
export type ClientPair = { readonly cert: string; readonly key: string };

type PairChoice =
  /** `denied` is the path of a preferred certificate or key that we lack permission to read. */
  | { readonly state: 'pair'; readonly pair: ClientPair; readonly denied?: string | undefined }
  | { readonly state: 'denied'; readonly path: string }
  | { readonly state: 'none'; readonly reason: string };

/** Client certificates that installers put next to the server certificate, best first. */
const clientCertNames = [
  'client',
  'healthcheck-client',
  '../apiserver-etcd-client',
  'etcdctl-etcd-client',
  'admin',
  'server-client',
] as const;

export const toClientPair = (basePath: string): ClientPair => ({ cert: `${basePath}.crt`, key: `${basePath}.key` });

export function listConfiguredPair(cert: string | undefined, key: string | undefined): ClientPair[] {
  return cert !== undefined && key !== undefined ? [{ cert, key }] : [];
}

/** Lists possible pairs next to the server certificate, then that certificate, which usually works for clients too. */
export function listSiblingPairs(cert: string | undefined, key: string | undefined): ClientPair[] {
  const neighbor = cert || key;
  if (!neighbor) return [];
  const toBasePath = (name: string) => join(dirname(neighbor), name);
  const siblings = clientCertNames.flatMap((name) => [
    toClientPair(toBasePath(name)),
    { cert: `${toBasePath(name)}.pem`, key: `${toBasePath(name)}-key.pem` },
  ]);
  return [...siblings, ...listConfiguredPair(cert, key)];
}

/** Picks the first readable pair that is valid for client authentication. Keys are checked for access, never read. */
export function pickClientPair(host: HostFiles, pairs: readonly ClientPair[]): PairChoice {
  let denied: string | undefined;
  let parseError: string | undefined;
  for (const pair of pairs) {
    const [cert, key] = [host.read(pair.cert).state, host.checkAccess(pair.key)];
    if (cert === 'denied') denied ??= pair.cert;
    if (cert !== 'text' || key === 'absent') continue;
    try {
      if (!canAuthenticateClient(host.path(pair.cert))) continue;
      if (key === 'readable') return { state: 'pair', pair, denied };
      denied ??= pair.key;
    } catch (error) {
      parseError ??= errorMessage(error);
    }
  }
  if (denied !== undefined) return { state: 'denied', path: denied };
  const tried = pairs.map(({ cert }) => cert).join(', ');
  return { state: 'none', reason: parseError ?? `no client certificate was found (searched ${tried})` };
}

const clientAuthOid = '1.3.6.1.5.5.7.3.2';

function canAuthenticateClient(path: string): boolean {
  const [leaf] = readCertificates({ path }).certificates;
  return leaf?.keyUsage?.includes(clientAuthOid) ?? true;
}
