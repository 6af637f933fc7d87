import { randomUUID } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { findRecentMaintenance } from '../../../model/maintenance/progress.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { createPeriod } from '../../../model/summary/period/period.ts';
import { type PeriodFormat, renderPeriodReport } from '../../../report/period/period-report.ts';
import { describeWriteError, UsageError } from '../../../text/errors.ts';
import { hasTerminal } from '../../process/signals.ts';
import { printError } from '../../process/standard-output.ts';

/** The file of `top --report`. It covers the whole run, so a later maintenance never displaces an earlier one. */
export type ReportFile = {
  /** Wraps the monitor so that the file is written whenever a maintenance ends. */
  wrapMonitor(monitor: Monitor, onMessage: MessageHandler): Pick<Monitor, 'push'>;
  /** Writes the final report, and returns whether that succeeded. */
  close(): boolean;
};

type MessageHandler = (message: string) => void;

const formats: Readonly<Record<string, PeriodFormat>> = { '.html': 'html', '.md': 'md', '.txt': 'text' };

const newFile = { flag: 'wx', mode: 0o600 } as const;

/** Creates the file immediately, so that a bad path is a usage error. */
export function openReportFile(path: string, from: number | undefined): ReportFile {
  const format = createFile(path);
  const builder = createPeriod(from);
  let lastEndedAt: number | undefined;

  function write(onMessage: MessageHandler): boolean {
    const period = builder.result();
    if (period === undefined) return false;
    try {
      replaceAtomically(path, renderPeriodReport(period, format, 'etcdoc top'));
      onMessage(`wrote the report ${path}`);
      return true;
    } catch (error) {
      onMessage(`cannot write the report ${path}: ${describeWriteError(error)}`);
      return false;
    }
  }

  function close(): boolean {
    for (const signal of signals) process.off(signal, onSignal);
    if (builder.result() === undefined) rmSync(path, { force: true });
    return write(printError);
  }

  /** Re-raises the signal, so that the process exits as it would without a report. */
  function onSignal(signal: NodeJS.Signals): void {
    close();
    process.kill(process.pid, signal);
  }

  const signals: NodeJS.Signals[] = hasTerminal() ? ['SIGINT', 'SIGTERM', 'SIGHUP'] : ['SIGINT', 'SIGTERM'];
  for (const signal of signals) process.prependListener(signal, onSignal);
  return {
    wrapMonitor: (monitor, onMessage) => ({
      push(sample) {
        const view = monitor.push(sample);
        builder.add(sample);
        builder.addView(view);
        const endedAt = findRecentMaintenance(view)?.endedAt;
        if (endedAt !== undefined && endedAt !== lastEndedAt) write(onMessage);
        lastEndedAt = endedAt;
        return view;
      },
    }),
    close,
  };
}

function createFile(path: string): PeriodFormat {
  const format = formats[extname(path).toLowerCase()];
  if (format === undefined)
    throw new UsageError('--report', `${path} has an unknown extension`, 'use .html, .md or .txt');
  try {
    writeFileSync(path, '', newFile);
    return format;
  } catch (error) {
    throw new UsageError('--report', `cannot write ${path}`, describeWriteError(error), 'choose a new file');
  }
}

/** Keeps the previous report intact if the disk is full. */
function replaceAtomically(path: string, text: string): void {
  const partial = `${path}.${randomUUID()}`;
  try {
    writeFileSync(partial, text, newFile);
    renameSync(partial, path);
  } finally {
    rmSync(partial, { force: true });
  }
}
