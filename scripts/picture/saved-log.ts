import type { EtcdLocation } from '../../src/etcd/discovery/etcd-location.ts';
import type { ServerLogPage } from '../../src/model/view/server-log.ts';
import { createLogFolder } from '../../src/tools/diagnostics/log-view/fold-log.ts';
import { streamLog } from '../../src/tools/diagnostics/log-view/stream-log.ts';

/** Folds a period of a saved log as the key `E` does. The page omits the file's path, which is that of the lab. */
export async function foldSavedLog(
  path: string,
  memberId: string | undefined,
  period: { readonly from: number; readonly to: number },
): Promise<ServerLogPage> {
  const location: EtcdLocation = { root: '/', clientPorts: [], logs: [{ files: path }] };
  const folder = createLogFolder(location);
  await Array.fromAsync(streamLog(location, period, folder.add, new AbortController().signal));
  const { lines, messages } = folder.list();
  if (lines === 0) throw new Error(`${path} has no lines in the period of the picture`);
  return { status: 'read', memberId, ...period, lines, messages, notes: [] };
}
