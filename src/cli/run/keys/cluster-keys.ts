import { createMemberClients } from '../../../etcd/transport/member-clients.ts';
import { createStatusFeed } from '../../../loop/feed.ts';
import { sampleFeed } from '../../../loop/measure.ts';
import { explainNoMember } from '../../../model/view/members/members.ts';
import { toDisposable } from '../../../system/disposable.ts';
import { listClusterKeys } from '../../../tools/diagnostics/key-list/list-keys.ts';
import type { KeyList } from '../../../tools/inspect/model/key-list.ts';
import { createConnector, readConnection } from '../../options/read-connection.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';

/** Calls `use` with the cluster's keys, and closes the connections afterward. */
export async function withClusterKeys<Result>(
  flags: ConnectionFlags,
  query: Parameters<typeof listClusterKeys>[1],
  onProgress: Parameters<typeof listClusterKeys>[2],
  use: (list: KeyList) => Promise<Result>,
): Promise<Result> {
  const connection = await createConnector((await readConnection(flags)).plan)();
  const { commandTimeoutMs: deadlineMs, dialTimeoutMs, endpoints } = connection;
  const options = { windowSeconds: 0, samples: 1, timeoutMs: 2 * (dialTimeoutMs + deadlineMs) };
  const feed = createStatusFeed(async () => connection);
  const view = await sampleFeed(feed, options);
  if (view?.clusterId === undefined) throw new Error(explainNoMember(view, endpoints));
  using clients = toDisposable(createMemberClients(view, connection));
  return await use(await listClusterKeys({ view, client: clients.client, deadlineMs }, query, onProgress));
}
