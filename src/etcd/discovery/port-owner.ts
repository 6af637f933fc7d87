import { runningProcess } from './distributions/process.ts';
import { openHost } from './host-files.ts';
import { formatHostUser } from './process-owner.ts';
import { readListeningSockets, type TcpAddress } from './tcp-table.ts';

/**
 * Returns the untrusted user who listens at a local address, as anyone can while etcd is down. Returns undefined if
 * there is no listener, or if it belongs to root, our own user or a trusted user who runs etcd.
 */
export function findUntrustedListener(address: TcpAddress, hostRoot?: string): string | undefined {
  const others = listListenerUids(address).filter((uid) => uid !== 0 && uid !== process.geteuid?.());
  if (others.length === 0) return undefined;
  const host = openHost(hostRoot);
  const trusted = runningProcess.probe(host).flatMap(({ outcome }) => {
    const owner = outcome.state === 'parsed' ? outcome.found.owner : undefined;
    return owner?.trusted === true ? [owner.uid] : [];
  });
  const untrusted = others.find((uid) => !trusted.includes(uid));
  return untrusted === undefined ? undefined : formatHostUser(host, untrusted);
}

/** Covers only our own network namespace. */
function listListenerUids({ address, port }: TcpAddress): number[] {
  const addresses = [address, '0.0.0.0', '::'];
  return ['tcp', 'tcp6']
    .flatMap((table) => [...readListeningSockets(`/proc/self/net/${table}`)])
    .filter(({ local }) => local.port === port && addresses.includes(local.address))
    .map(({ uid }) => uid);
}
