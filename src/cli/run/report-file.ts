import { randomUUID } from 'node:crypto';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { maintenanceOf } from '../../model/maintenance/progress.ts';
import type { Monitor } from '../../model/monitor.ts';
import { createPeriod } from '../../model/summary/period/period.ts';
import { type PeriodFormat, periodReport } from '../../report/period/period-report.ts';
import { UsageError, writeErrorText } from '../../text/errors.ts';
import { hasTerminal } from '../process/signals.ts';
import { printError } from '../process/standard-output.ts';

/** The file of `top --report`. It tells all since `top` began, so that a later maintenance takes nothing out of it. */
export type ReportFile = {
  /** Passes each sample to the monitor, and writes the file when a maintenance has ended with it. */
  following(monitor: Monitor, tell: Tell): Pick<Monitor, 'push'>;
  /** Writes it for the last time; returns whether that worked. */
  close(): boolean;
};

/** Is called with what happens to the file. */
type Tell = (message: string) => void;

const formats: Readonly<Record<string, PeriodFormat>> = { '.html': 'html', '.md': 'md', '.txt': 'text' };

const newFile = { flag: 'wx', mode: 0o600 } as const;

/** Creates the file at once, so that a wrong path is an error of usage. */
export function openReportFile(path: string, from: number | undefined): ReportFile {
  const format = create(path);
  const counter = createPeriod(from);
  let lastEndedAt: number | undefined;

  function write(tell: Tell): boolean {
    const period = counter.result();
    if (period === undefined) return false;
    try {
      replace(path, periodReport(period, format, 'etcdoc top'));
      tell(`wrote the report ${path}`);
      return true;
    } catch (error) {
      tell(`cannot write the report ${path}: ${writeErrorText(error)}`);
      return false;
    }
  }

  function close(): boolean {
    for (const signal of signals) process.off(signal, endBy);
    if (counter.result() === undefined) rmSync(path, { force: true });
    return write(printError);
  }

  /** The signal then ends the program as it does without a report. */
  function endBy(signal: NodeJS.Signals): void {
    close();
    process.kill(process.pid, signal);
  }

  const signals: NodeJS.Signals[] = hasTerminal() ? ['SIGINT', 'SIGTERM', 'SIGHUP'] : ['SIGINT', 'SIGTERM'];
  for (const signal of signals) process.prependListener(signal, endBy);
  return {
    following: (monitor, tell) => ({
      push(sample) {
        const view = monitor.push(sample);
        counter.add(sample);
        counter.note(view);
        const endedAt = maintenanceOf(view)?.endedAt;
        if (endedAt !== undefined && endedAt !== lastEndedAt) write(tell);
        lastEndedAt = endedAt;
        return view;
      },
    }),
    close,
  };
}

function create(path: string): PeriodFormat {
  const format = formats[extname(path).toLowerCase()];
  if (format === undefined)
    throw new UsageError('--report', `${path} has an unknown extension`, 'use .html, .md or .txt');
  try {
    writeFileSync(path, '', newFile);
    return format;
  } catch (error) {
    throw new UsageError('--report', `cannot write ${path}`, writeErrorText(error), 'choose a new file');
  }
}

/** On a full disk the report before stays whole. */
function replace(path: string, text: string): void {
  const partial = `${path}.${randomUUID()}`;
  try {
    writeFileSync(partial, text, newFile);
    renameSync(partial, path);
  } finally {
    rmSync(partial, { force: true });
  }
}
