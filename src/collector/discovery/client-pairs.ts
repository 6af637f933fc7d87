import { dirname, join } from 'node:path';
import { readCertificates } from '../../system/pem/pem-files.ts';
import { errorMessage } from '../../text/errors.ts';
import type { HostFiles } from './host-files.ts';

/** A client certificate and its key, as paths on the host. */
export type ClientPair = { readonly cert: string; readonly key: string };

type PairChoice =
  /** `denied`: a better pair, which we may not read. */
  | { readonly state: 'pair'; readonly pair: ClientPair; readonly denied?: string | undefined }
  | { readonly state: 'denied'; readonly path: string }
  | { readonly state: 'none'; readonly reason: string };

/** ★ Client certificates that installers put beside the server's, best first. */
const names = [
  'client',
  'healthcheck-client',
  '../apiserver-etcd-client',
  'etcdctl-etcd-client',
  'admin',
  'server-client',
] as const;

/** A certificate and its key, which are named alike. */
export const pairAt = (stem: string): ClientPair => ({ cert: `${stem}.crt`, key: `${stem}.key` });

/** The pair that settings name, if they name both files. */
export function namedPair(cert: string | undefined, key: string | undefined): ClientPair[] {
  return cert !== undefined && key !== undefined ? [{ cert, key }] : [];
}

/** The pairs that may be in the directory of etcd's own certificate. That one comes last: most server certificates work for clients too. */
export function pairsBeside(cert: string | undefined, key: string | undefined): ClientPair[] {
  if (cert === undefined || cert === '') return [];
  const stem = (name: string) => join(dirname(cert), name);
  const beside = names.flatMap((name) => [
    pairAt(stem(name)),
    { cert: `${stem(name)}.pem`, key: `${stem(name)}-key.pem` },
  ]);
  return key === undefined ? beside : [...beside, { cert, key }];
}

/** The first pair that exists, that we may read and that is valid for clients. Keys are never read, only their permissions. */
export function choosePair(host: HostFiles, pairs: readonly ClientPair[]): PairChoice {
  let denied: string | undefined;
  let wrong: string | undefined;
  for (const pair of pairs) {
    const [cert, key] = [host.read(pair.cert).state, host.check(pair.key)];
    if (cert === 'denied') denied ??= pair.cert;
    if (cert !== 'text' || key === 'absent') continue;
    try {
      if (!isForClients(host.path(pair.cert))) continue;
      if (key === 'readable') return { state: 'pair', pair, denied };
      denied ??= pair.key;
    } catch (error) {
      wrong ??= errorMessage(error);
    }
  }
  if (denied !== undefined) return { state: 'denied', path: denied };
  const tried = pairs.map(({ cert }) => cert).join(', ');
  return { state: 'none', reason: wrong ?? `no client certificate was found (searched ${tried})` };
}

const clientAuthentication = '1.3.6.1.5.5.7.3.2';

function isForClients(path: string): boolean {
  const [own] = readCertificates({ path }, 'cert').all;
  return own?.keyUsage?.includes(clientAuthentication) ?? true;
}
