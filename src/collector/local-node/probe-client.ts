import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection, TlsFiles } from '../../etcd/transport/connection.ts';
import { toSampleError } from '../../etcd/transport/etcd-error.ts';
import { createEtcdClient } from '../../etcd/transport/grpc/etcd-client.ts';
import { createClientContext } from '../../etcd/transport/member-clients.ts';
import type { ClientProbe, MemberSample, SampleError } from '../../model/sample/sample.ts';
import { toDisposable } from '../../system/disposable.ts';
import { runUnlessHung } from '../../system/guarded-fs/deferred-fs.ts';

/**
 * Connects as the API server does, and requests Status, which reads no key. It fails only if
 * all endpoints do. Returns undefined if the failure can be etcd's own, which the other checks report.
 */
export async function probeApiServerClient(
  connection: Connection,
  { endpoints, tls }: Pick<Connection, 'endpoints' | 'tls'>,
  member: MemberSample,
  signal: AbortSignal,
): Promise<ClientProbe | undefined> {
  if (member.statusError?.kind === 'timeout') return undefined;
  const request = async (endpoint: string, files: TlsFiles): Promise<SampleError | undefined> => {
    try {
      // A login would be a write to raft, and a failed load must not be cached.
      const open = () => createClientContext({ ...connection, user: undefined, tls: { ...files } });
      using client = toDisposable(createEtcdClient(endpoint, await runUnlessHung(open)));
      await client.status(connection.commandTimeoutMs, signal);
      return undefined;
    } catch (thrown) {
      const error = toSampleError(thrown);
      return error.kind === 'auth' || error.kind === 'rpc' ? undefined : error;
    }
  };
  const failures: ClientProbe[] = [];
  for (const endpoint of endpoints) {
    let error = await request(endpoint, tls);
    // A renewal writes the key and the certificate one after the other. Unusable files have no error code.
    if (error?.kind === 'tls' && error.code === undefined) error = await sleep(200).then(() => request(endpoint, tls));
    if (error?.kind === 'timeout') return undefined;
    if (error === undefined) return { endpoint };
    failures.push({ endpoint, error });
  }
  if (failures.every(({ error }) => error?.kind === 'tls')) return failures[0];
  const isRejection = (error: SampleError | undefined) =>
    ['tls', 'refused', 'reset'].includes(error?.kind ?? '') || error?.code === 'maybe-tls';
  if (member.status === undefined || !failures.every(({ error }) => isRejection(error))) return undefined;
  // etcd can have begun to stop since the sample.
  return isRejection(await request(member.endpoint, connection.tls)) ? undefined : failures[0];
}
