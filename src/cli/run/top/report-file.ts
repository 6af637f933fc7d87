import { randomUUID } from 'node:crypto';
import { extname } from 'node:path';
import { findRecentMaintenance } from '../../../model/maintenance/progress.ts';
import type { Monitor } from '../../../model/monitor.ts';
import { createPeriod } from '../../../model/timeline/period/period.ts';
import { type PeriodFormat, renderPeriodReport } from '../../../report/period/period-report.ts';
import { openWithoutDeadline } from '../../../system/guarded-fs/guarded-fs.ts';
import { createWriteQueue, writePrivateFile } from '../../../system/guarded-fs/write-queue.ts';
import { describeWriteError, UsageError } from '../../../text/errors.ts';
import { waitForDisk } from '../../process/output-file.ts';
import { cleanUpOnSignal } from '../../process/signals.ts';
import { printError } from '../../process/standard-output.ts';

/** The file of `top --report`. It covers the whole run, so a later maintenance never displaces an earlier one. */
export type ReportFile = {
  /** Wraps the monitor so that the file is written whenever a maintenance ends. */
  wrapMonitor(monitor: Monitor, onMessage: MessageHandler): Pick<Monitor, 'push'>;
  /** Writes the final report, and returns whether that succeeded. */
  close(): Promise<boolean>;
};

type MessageHandler = (message: string) => void;

const formats: Readonly<Record<string, PeriodFormat>> = { '.html': 'html', '.md': 'md', '.txt': 'text' };

/** Creates the file immediately, so that a bad path is a usage error. */
export async function openReportFile(path: string, from: number | undefined): Promise<ReportFile> {
  const format = await createFile(path);
  const queue = createWriteQueue();
  const builder = createPeriod(from);
  let lastEndedAt: number | undefined;
  let closing: Promise<boolean> | undefined;

  async function write(onMessage: MessageHandler): Promise<boolean> {
    const period = builder.result();
    if (period === undefined) return false;
    try {
      const text = renderPeriodReport(period, format, 'etcdoc top');
      await queue.add(text.length, () => replaceAtomically(path, text));
      onMessage(`wrote the report ${path}`);
      return true;
    } catch (error) {
      onMessage(`cannot write the report ${path}: ${describeWriteError(error)}`);
      return false;
    }
  }

  async function finish(): Promise<boolean> {
    if (builder.result() !== undefined) return write(printError);
    await removeFile(path);
    return false;
  }

  const close = (): Promise<boolean> => (closing ??= waitForDisk(finish(), path).finally(onSignal.cancel));
  const onSignal = cleanUpOnSignal(close);

  return {
    wrapMonitor: (monitor, onMessage) => ({
      push(sample) {
        const view = monitor.push(sample);
        builder.add(monitor);
        const endedAt = findRecentMaintenance(view)?.endedAt;
        // If the queue is full, the next report covers this maintenance too.
        if (endedAt !== undefined && endedAt !== lastEndedAt && !queue.isFull()) void write(onMessage);
        lastEndedAt = endedAt;
        return view;
      },
    }),
    close,
  };
}

async function createFile(path: string): Promise<PeriodFormat> {
  const format = formats[extname(path).toLowerCase()];
  if (format === undefined)
    throw new UsageError('--report', `${path} has an unknown extension`, 'use .html, .md or .txt');
  try {
    await writePrivateFile(path, '');
    return format;
  } catch (error) {
    throw new UsageError('--report', `cannot write ${path}`, describeWriteError(error), 'choose a new file');
  }
}

/** Keeps the previous report intact if the disk is full. */
async function replaceAtomically(path: string, text: string): Promise<void> {
  const partial = `${path}.${randomUUID()}`;
  try {
    await writePrivateFile(partial, text);
    const run = await openWithoutDeadline(path);
    await run((calls) => calls.rename(partial, path));
  } finally {
    await removeFile(partial);
  }
}

async function removeFile(path: string): Promise<void> {
  const run = await openWithoutDeadline(path);
  await run((calls) => calls.remove(path));
}
