import type { FoldedMessage, ServerLogPage } from '../../model/view/server-log.ts';
import type { ClusterView } from '../../model/view/view.ts';
import type { ServerLogOverlay } from '../state.ts';

/** A filter applies while it is typed. */
export const getMessageFilter = ({ prompt, filter = '' }: ServerLogOverlay): string => (prompt?.text ?? filter).trim();

/** Lists the messages that match the filter. The cursor falls back to the first one if the selected one is gone. */
export function listMessageRows(
  page: ServerLogPage | undefined,
  overlay: ServerLogOverlay,
  view: ClusterView | undefined,
): { readonly rows: readonly FoldedMessage[]; readonly cursor: number } {
  const filter = getMessageFilter(overlay).toLowerCase();
  const matches = ({ summary, record }: FoldedMessage) =>
    filter === '' || `${nameMembers(summary, view)} ${record}`.toLowerCase().includes(filter);
  const rows = (page?.messages ?? []).filter(matches);
  return {
    rows,
    cursor: Math.max(
      0,
      rows.findIndex(({ id }) => id === overlay.selectedKey),
    ),
  };
}

/** etcd logs member IDs. */
export const nameMembers = (text: string, view: ClusterView | undefined): string =>
  (view?.members ?? []).reduce(
    (named, { id, label }) => (id.length < minIdLength ? named : named.replaceAll(id, () => label)),
    text,
  );

/** A shorter ID could be a part of a number. */
const minIdLength = 12;
