import { openKernelFiles } from '../../etcd/host/kernel-files.ts';
import { listEtcdProcessStats, matchByListener } from '../../etcd/host/member-process.ts';
import { watchStartFiles } from '../../etcd/host/start-files.ts';
import type { Connection } from '../../etcd/transport/connection.ts';
import { listChainNames, readServerHello } from '../../etcd/transport/server-hello.ts';
import { formatDn } from '../../etcd/transport/tls-errors.ts';
import type { TlsMaterial } from '../../etcd/transport/tls-store.ts';
import type { ClusterSample, SampleError } from '../../model/sample/sample.ts';
import { waitAtMost } from '../../system/deadline.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { readTrustedCas } from '../../system/pem/pem-files.ts';
import { joinNames } from '../../util/format.ts';
import { shorten } from '../../util/shorten.ts';

const intervalMs = 30_000;
/** A slower result goes into the next sample. */
const waitMs = 300;

type Options = Pick<Connection, 'dialTimeoutMs' | 'hostRoot'>;
type Probe = { readonly mono: number; readonly tls: TlsMaterial; error?: SampleError | undefined };

/** Replaces "client certificate rejected" with a more exact error where the evidence points at the server's CA file. */
export function createRejectionExplainer(options: Options, signal: AbortSignal) {
  const probes = new Map<string, Probe>();

  return async (sample: ClusterSample, tls: TlsMaterial): Promise<ClusterSample> => {
    const { members, endpoints, mono } = sample;
    const failures = [...endpoints, ...members.map(({ endpoint, statusError }) => ({ endpoint, error: statusError }))];
    for (const [endpoint, probe] of probes)
      if (probe.tls !== tls || !failures.some((entry) => entry.endpoint === endpoint && entry.error))
        probes.delete(endpoint);
    const rejected = failures.filter(({ error }) => isRejection(error));
    if (rejected.length === 0) return sample;
    const running = rejected.map(async ({ endpoint, error }) => {
      const last = probes.get(endpoint);
      if (last !== undefined && mono - last.mono < intervalMs) return;
      const probe: Probe = { ...last, mono, tls };
      probes.set(endpoint, probe);
      probe.error = await findStaleCa(endpoint, error, tls, options, signal).catch(() => undefined);
    });
    await waitAtMost(Promise.all(running), waitMs);
    const explain = (endpoint: string, error: SampleError) =>
      (isRejection(error) && probes.get(endpoint)?.error) || error;
    return {
      ...sample,
      endpoints: endpoints.map((entry) => ({ ...entry, error: explain(entry.endpoint, entry.error) })),
      members: members.map((entry) =>
        entry.statusError ? { ...entry, statusError: explain(entry.endpoint, entry.statusError) } : entry,
      ),
    };
  };
}

const isRejection = (error: SampleError | undefined): boolean =>
  error?.code === 'client-ca-unknown' || error?.code === 'client-cert-rejected';

async function findStaleCa(
  endpoint: string,
  error: SampleError | undefined,
  { clientCertificate: clientCert, files }: TlsMaterial,
  { dialTimeoutMs, hostRoot }: Options,
  signal: AbortSignal,
): Promise<SampleError | undefined> {
  const { ca: path } = files;
  if (clientCert === undefined || path === undefined) return undefined;
  const cas = await runDeferredReads(() => readTrustedCas({ path }).certificates);
  const ca = cas.find(({ publicKey }) => clientCert.verify(publicKey));
  if (ca === undefined) return undefined;
  const { chain, trustedNames } = await readServerHello(new URL(endpoint), dialTimeoutMs, signal);
  if (!chain[0]?.verify(ca.publicKey)) return undefined;
  const isUnlisted = trustedNames && listChainNames([ca])?.every((name) => !trustedNames.includes(name));
  const acceptedHint = isUnlisted ? ` and accepts only ${joinNames(trustedNames.map((name) => `CN=${name}`))}` : '';
  const text = shorten(`the server rejects its own issuer ${formatDn(ca.subject)}${acceptedHint}`);
  if (await hasNewCaFile(endpoint, hostRoot)) return { kind: 'tls', code: 'ca-not-reloaded', text };
  // Older Go releases send "bad certificate" for every reason, including a common name that is not allowed.
  const isCaUnknown = isUnlisted || error?.code === 'client-ca-unknown';
  return isCaUnknown ? { kind: 'tls', code: 'shared-ca-unknown', text } : undefined;
}

async function hasNewCaFile(endpoint: string, hostRoot: string | undefined): Promise<boolean> {
  const host = openKernelFiles(hostRoot);
  const process = (await matchByListener(host, listEtcdProcessStats(host), { endpoint }))?.process;
  const files = process && (await watchStartFiles(host, process)());
  return files?.caFiles?.some(({ flag, change }) => flag === 'trusted-ca-file' && change !== undefined) ?? false;
}
