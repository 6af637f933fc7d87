import { createMemberClients } from '../../collector/wire/member-clients.ts';
import { keysInCluster } from '../../diagnostics/key-list/keys-in-cluster.ts';
import { quickFeed } from '../../loop/feed.ts';
import { measure } from '../../loop/measure.ts';
import type { KeyList } from '../../model/files/key-list.ts';
import { whyNoMember } from '../../model/view/no-member.ts';
import { closing } from '../../system/closing.ts';
import type { ConnectionFlags } from '../options/connection-flags.ts';
import { connectionOf, readConnection } from '../options/read-connection.ts';

/** Calls `use` with the cluster's keys, and closes the connections afterward. */
export async function withKeysOfCluster<Result>(
  flags: ConnectionFlags,
  query: Parameters<typeof keysInCluster>[1],
  onProgress: Parameters<typeof keysInCluster>[2],
  use: (list: KeyList) => Promise<Result>,
): Promise<Result> {
  const connection = await connectionOf((await readConnection(flags)).plan)();
  const { commandTimeoutMs: deadlineMs, dialTimeoutMs, endpoints } = connection;
  const options = { windowSeconds: 0, samples: 1, limitMs: 2 * (dialTimeoutMs + deadlineMs) };
  const feed = quickFeed(async () => connection);
  const view = await measure(feed, options);
  if (view === undefined || view.members.length === 0) throw new Error(whyNoMember(view, endpoints));
  using clients = closing(createMemberClients(view, connection));
  return await use(await keysInCluster({ view, client: clients.client, deadlineMs }, query, onProgress));
}
