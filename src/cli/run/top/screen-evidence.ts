import type { Connection } from '../../../etcd/transport/connection.ts';
import type { Session } from '../../../loop/session.ts';
import type { Monitor } from '../../../model/monitor.ts';
import type { ReaderSource } from '../../../model/view/readers.ts';
import type { ServerLogPage } from '../../../model/view/server-log.ts';
import { errorMessage } from '../../../text/errors.ts';
import type { LogViewContext } from '../../../tools/diagnostics/log-view/log-view.ts';
import type { Host } from '../../../ui/host.ts';
import { waitForSample } from './screen-metrics.ts';

type LogView = typeof import('../../../tools/diagnostics/log-view/log-view.ts');

const emptyPage: ServerLogPage = { status: 'reading', lines: 0, messages: [], notes: [] };

const replayPage: ServerLogPage = {
  ...emptyPage,
  status: 'unavailable',
  notes: [
    'A recording has no server log. A bundle has a redacted copy, and the node can still have the original.',
    { where: 'for a bundle or a saved log', command: 'etcdoc diagnose logs FILE' },
    { where: 'on the etcd node', command: 'etcdoc diagnose logs' },
  ],
};

const pendingSources: readonly ReaderSource[] = [
  { id: 'etcd-log', label: "etcd's log", rows: [], note: 'reading' },
  { id: 'api-server', label: 'API server', rows: [], note: 'reading' },
];

/** Reads the server log and the readers while the screen shows them. Nothing is loaded before, or kept afterwards. */
export function createScreenEvidence(
  monitor: Monitor,
  session: Pick<Session, 'subscribe'>,
  connect: (() => Promise<Connection>) | undefined,
): Pick<Host, 'watchServerLog' | 'serverLog' | 'watchReaders' | 'readers'> {
  let page = emptyPage;
  let readers = pendingSources.map((source): readonly ReaderSource[] => [source]);

  function follow<Value>(
    open: (view: LogView, context: LogViewContext) => AsyncIterable<Value>,
    onValue: (value: Value) => void,
    toFailure: (text: string) => Value,
  ): () => void {
    const controller = new AbortController();
    const { signal } = controller;
    const run = async () => {
      while (monitor.newest < 0 && !signal.aborted) await waitForSample(session, signal);
      const sample = monitor.sampleAt(monitor.newest);
      if (connect === undefined || sample === undefined) return;
      const [view, connection] = await Promise.all([
        import('../../../tools/diagnostics/log-view/log-view.ts'),
        connect(),
      ]);
      for await (const value of open(view, { connection, sample, signal })) if (!signal.aborted) onValue(value);
    };
    run().catch((error: unknown) => signal.aborted || onValue(toFailure(errorMessage(error))));
    return () => controller.abort();
  }

  return {
    serverLog: () => (connect === undefined ? replayPage : page),
    watchServerLog(request, onChange) {
      const stop = follow<ServerLogPage>(
        (view, context) => view.followServerLog(context, request),
        (next) => {
          const isSame =
            page.status === next.status && page.lines === next.lines && page.notes.length === next.notes.length;
          page = next;
          if (!isSame) onChange();
        },
        (text) => ({ ...emptyPage, status: 'unavailable', notes: [text] }),
      );
      return () => {
        stop();
        page = emptyPage;
      };
    },
    readers: () =>
      connect === undefined
        ? pendingSources.map((source) => ({ ...source, note: 'not available in replay' }))
        : readers.flat(),
    watchReaders(onChange) {
      const stops = pendingSources.map((pending, index) =>
        follow<readonly ReaderSource[]>(
          (view, context) => (pending.id === 'etcd-log' ? view.followLogReaders : view.followApiReaders)(context),
          (sources) => {
            readers = readers.with(index, sources);
            onChange();
          },
          (note) => [{ ...pending, note }],
        ),
      );
      return () => {
        for (const stop of stops) stop();
        readers = pendingSources.map((source) => [source]);
      };
    },
  };
}
