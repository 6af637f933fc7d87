import { joinNames } from '../../model/basics/format.ts';
import type { ClusterSample, SampleError } from '../../model/sample/sample.ts';
import { endsWithin } from '../../system/deadline.ts';
import { readTrusted } from '../../system/pem/pem-files.ts';
import { shorten } from '../../text/shorten.ts';
import { openKernelFiles } from '../host/kernel-files.ts';
import { etcdProcesses, listensHere } from '../host/member-process.ts';
import { watchStartFiles } from '../host/start-files.ts';
import type { Connection } from '../wire/connection.ts';
import { listChainNames, readServerHello } from '../wire/server-hello.ts';
import { oneLine } from '../wire/tls-error-text.ts';
import type { TlsMaterial } from '../wire/tls-store.ts';

const intervalMs = 30_000;
/** A later result counts for the next sample. */
const waitMs = 300;

type Options = Pick<Connection, 'dialTimeoutMs' | 'hostRoot'>;
type Inquiry = { readonly mono: number; readonly tls: TlsMaterial; error?: SampleError | undefined };

/** Replaces "client certificate rejected" with a more exact error where the evidence points at the server's CA file. */
export function createRejectionExplainer(options: Options, closing: AbortSignal) {
  const inquiries = new Map<string, Inquiry>();

  return async (sample: ClusterSample, tls: TlsMaterial): Promise<ClusterSample> => {
    const { members, endpoints, mono } = sample;
    const failures = [...endpoints, ...members.map(({ endpoint, statusError }) => ({ endpoint, error: statusError }))];
    for (const [endpoint, inquiry] of inquiries)
      if (inquiry.tls !== tls || !failures.some((one) => one.endpoint === endpoint && one.error))
        inquiries.delete(endpoint);
    const rejected = failures.filter(({ error }) => isRejection(error));
    if (rejected.length === 0) return sample;
    const running = rejected.map(async ({ endpoint, error }) => {
      const last = inquiries.get(endpoint);
      if (last !== undefined && mono - last.mono < intervalMs) return;
      const inquiry: Inquiry = { ...last, mono, tls };
      inquiries.set(endpoint, inquiry);
      inquiry.error = await findStaleCa(endpoint, error, tls, options, closing).catch(() => undefined);
    });
    await endsWithin(Promise.all(running), waitMs);
    const explain = (endpoint: string, error: SampleError) =>
      (isRejection(error) && inquiries.get(endpoint)?.error) || error;
    return {
      ...sample,
      endpoints: endpoints.map((one) => ({ ...one, error: explain(one.endpoint, one.error) })),
      members: members.map((one) =>
        one.statusError ? { ...one, statusError: explain(one.endpoint, one.statusError) } : one,
      ),
    };
  };
}

const isRejection = (error: SampleError | undefined): boolean =>
  error?.code === 'client-ca-unknown' || error?.code === 'client-cert-rejected';

async function findStaleCa(
  endpoint: string,
  error: SampleError | undefined,
  { ownCertificate: own, files }: TlsMaterial,
  { dialTimeoutMs, hostRoot }: Options,
  closing: AbortSignal,
): Promise<SampleError | undefined> {
  if (own === undefined || files.ca === undefined) return undefined;
  const cas = readTrusted({ path: files.ca }).all;
  const ca = cas.find(({ publicKey }) => own.verify(publicKey));
  if (ca === undefined) return undefined;
  const { chain, trustedNames } = await readServerHello(new URL(endpoint), dialTimeoutMs, closing);
  if (!chain[0]?.verify(ca.publicKey)) return undefined;
  const isUnlisted = trustedNames && listChainNames([ca])?.every((name) => !trustedNames.includes(name));
  const only = isUnlisted ? ` and accepts only ${joinNames(trustedNames.map((name) => `CN=${name}`))}` : '';
  const text = shorten(`the server rejects its own issuer ${oneLine(ca.subject)}${only}`);
  if (await hasNewCaFile(endpoint, hostRoot)) return { kind: 'tls', code: 'ca-not-reloaded', text };
  // Older Go releases send "bad certificate" for every reason, including a common name that is not allowed.
  return isUnlisted || error?.code === 'client-ca-unknown'
    ? { kind: 'tls', code: 'shared-ca-unknown', text }
    : undefined;
}

async function hasNewCaFile(endpoint: string, hostRoot: string | undefined): Promise<boolean> {
  const host = openKernelFiles(hostRoot);
  const process = (await listensHere(host, etcdProcesses(host), { endpoint }))?.process;
  const files = process && (await watchStartFiles(host, process)());
  return files?.caFiles?.some(({ flag, change }) => flag === 'trusted-ca-file' && change !== undefined) ?? false;
}
