import type { Notice } from '../../model/alerts/notice.ts';
import { logLevels, type ServeSettings } from '../state/settings.ts';
import { entryOf } from './alert-line.ts';
import { createLineQueue, type LineQueue, type LineSink } from './line-queue.ts';
import { type LogEntry, logLine } from './log-line.ts';

/** The daemon's log on stdout, in the format and from the level on that are configured at the moment. */
export type DaemonLog = Pick<LineQueue, 'dropped' | 'stuckSeconds' | 'end' | 'flush'> & {
  readonly notices: (notices: readonly Notice[]) => void;
  readonly entry: (entry: LogEntry) => void;
  /** A sentence of the daemon about itself. */
  readonly message: (level: LogEntry['level'], msg: string, text: string, fields?: LogEntry['fields']) => void;
};

export function createDaemonLog(
  sink: LineSink,
  node: string,
  settings: () => Pick<ServeSettings, 'logFormat' | 'logLevel'>,
): DaemonLog {
  const lineOf = (entry: LogEntry) => logLine(entry, settings().logFormat);
  const messageOf = (level: LogEntry['level'], msg: string, text: string, own: LogEntry['fields']): LogEntry => {
    const fields = { ...own, node, message: text };
    return { at: Date.now(), level, msg, fields, text };
  };
  const lines = createLineQueue(sink, (dropped) => {
    const text = `${dropped} lines were dropped because standard output was blocked`;
    return lineOf(messageOf('warn', 'ETCD_DROPPED', text, { dropped }));
  });
  const write = (entry: LogEntry, isRepeat = false) => {
    if (logLevels.indexOf(entry.level) >= logLevels.indexOf(settings().logLevel)) lines.write(lineOf(entry), isRepeat);
  };
  return {
    ...lines,
    entry: (entry) => write(entry),
    notices: (notices) => {
      for (const notice of notices)
        write(
          entryOf(notice, node),
          notice.kind === 'alert' ? notice.occasion === 'repeated' : notice.kind === 'heartbeat',
        );
    },
    message: (level, msg, text, fields = {}) => write(messageOf(level, msg, text, fields)),
  };
}
