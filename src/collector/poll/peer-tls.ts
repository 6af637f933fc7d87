import type { Connection } from '../../etcd/transport/connection.ts';
import { describeCertificate } from '../../etcd/transport/peer-certificate.ts';
import { internalErrorAlert, listChainNames, readServerHello } from '../../etcd/transport/server-hello.ts';
import { isWitnessed } from '../../model/sample/access.ts';
import { findLatentCertificateFaults } from '../../model/sample/certificate-faults.ts';
import type { PeerTlsSample } from '../../model/sample/peer-port-sample.ts';
import type { ClusterSample, MemberSample } from '../../model/sample/sample.ts';
import { runDeferredReads } from '../../system/guarded-fs/deferred-fs.ts';
import { isLoopback, stripBrackets } from '../../util/address.ts';
import { dropUnlistedIds } from '../../util/collections.ts';
import { hourMs } from '../../util/time.ts';

/** etcd logs each probe, so they are frequent only while somebody is likely to be replacing a certificate. */
const intervalMs = { normal: 900_000, atRisk: 15_000, min: 5000 };
/** A certificate is probed often before it expires, so that a timely renewal never shows as an expiry. */
const lookAheadMs = hourMs;

type Probe = { result: PeerTlsSample; startedMono: number; trigger?: string; isRunning?: boolean };

/** Adds the peer certificate of each responding member. No sample waits for a probe. */
export function createPeerTls({ dialTimeoutMs, tls }: Pick<Connection, 'dialTimeoutMs' | 'tls'>, signal: AbortSignal) {
  const probes = new Map<string, Probe>();

  const read = async (url: URL): Promise<PeerTlsSample> => {
    const { chain, trustedNames, alert } = await readServerHello(url, dialTimeoutMs, signal);
    const certificate = await runDeferredReads(() => chain[0] && describeCertificate(chain[0], url, tls.ca));
    const at = Date.now();
    if (certificate === undefined)
      return { at, state: alert === internalErrorAlert ? 'internal-error' : 'unreachable' };
    // The TLS 1.3 fallback sees neither the accepted CAs nor the whole chain.
    return { at, state: 'read', certificate, trustedNames, chainNames: trustedNames && listChainNames(chain) };
  };

  const run = async (probe: Probe, url: URL) => {
    probe.isRunning = true;
    const result = await read(url).catch((): PeerTlsSample => ({ at: Date.now(), state: 'unreachable' }));
    // One failed probe must not clear a known problem.
    const isRecent = probe.result.state !== 'pending' && result.at - probe.result.at < 2 * intervalMs.normal;
    if (result.state !== 'unreachable' || !isRecent) probe.result = result;
    probe.isRunning = false;
  };

  return (sample: ClusterSample): ClusterSample => {
    const { at, mono } = sample;
    dropUnlistedIds(probes, sample.members);
    if (sample.members.length < 2 && sample.unasked === undefined) return sample;
    const members = sample.members.map((member): MemberSample => {
      // After a name mismatch, the certificate shows whether another member has the address.
      const isUp =
        member.status !== undefined || isWitnessed(member) || member.statusError?.code === 'server-name-mismatch';
      if (!isUp || !member.peerUrls[0]?.startsWith('https:')) return member;
      const create = (): Probe => ({ result: { at, state: 'pending' }, startedMono: Number.NEGATIVE_INFINITY });
      return { ...member, peerTls: probes.getOrInsertComputed(member.id, create).result };
    });
    const isAtRisk = members.some((member) =>
      [at, at + lookAheadMs].some((time) => findLatentCertificateFaults(member, members, time).length > 0),
    );
    const cordons = members.filter(({ node }) => node?.cordoned).map(({ id }) => id);
    const idle = members.flatMap((member) => {
      const probe = member.peerTls && probes.get(member.id);
      if (!probe || probe.isRunning) return [];
      // A new connection can follow a restart, and a cordon announces one.
      return { member, probe, trigger: `${member.status?.connectedMono} ${member.peerUrls[0]} ${cordons}` };
    });
    const regularMs = isAtRisk ? intervalMs.atRisk : intervalMs.normal;
    const isDue = idle.some(
      ({ probe, trigger }) => mono - probe.startedMono >= (trigger === probe.trigger ? regularMs : intervalMs.min),
    );
    // The results are compared with each other, so all members are probed together.
    for (const { member, probe, trigger } of isDue ? idle : []) {
      probe.trigger = trigger;
      probe.startedMono = mono;
      const url = pickPeerUrl(member);
      if (url === undefined) probe.result = { at, state: 'unreachable' };
      else void run(probe, url);
    }
    return { ...sample, members };
  };
}

/** The loopback peer URL of a remote member would lead to a different process. */
function pickPeerUrl({ peerUrls, endpoint }: MemberSample): URL | undefined {
  const isLocal = (url: URL | null) => url !== null && isLoopback(stripBrackets(url.hostname));
  const url = URL.parse(peerUrls[0] ?? '');
  return url === null || (isLocal(url) && !isLocal(URL.parse(endpoint))) ? undefined : url;
}
