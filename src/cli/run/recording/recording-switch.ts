import { openRecorder, type Recorder, type RecorderOptions } from '../../../collector/recording/recorder.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { buildOutputPath, shortenPath, waitForDisk } from '../../process/output-file.ts';

/** A recording that can be toggled. */
export type RecordingSwitch = {
  /** Throws for each sample that is not recorded. */
  readonly write: (sample: ClusterSample) => void;
  readonly flush: () => Promise<unknown> | undefined;
  /** Returns a status message. Calls must not overlap. */
  readonly toggle: () => Promise<string>;
  /** Unlike `describe`, returns undefined after a failure. */
  readonly current: () => RecordingStatus | undefined;
  readonly describe: () => RecordingStatus | undefined;
  /** Resolves to whether every sample was recorded. */
  readonly close: () => Promise<boolean>;
};

type RecordingStatus = { readonly path: string; readonly bytes: number; readonly files: number };

/** With `path`, the recording starts immediately or rejects with a UsageError. */
export async function createRecordingSwitch(
  path: string | undefined,
  flag = '--record',
  onMessage?: RecorderOptions['notify'],
): Promise<RecordingSwitch> {
  let recorder = path === undefined ? undefined : await openOrThrow(path, flag, onMessage);
  let hasGap = false;
  let reportedProblem: string | undefined;
  const describe = () => recorder && { path: recorder.path, bytes: recorder.bytes(), files: recorder.files() };
  return {
    write: (sample: ClusterSample) => {
      recorder?.write(sample);
      reportedProblem = recorder?.problem();
      if (reportedProblem !== undefined) throw new Error(reportedProblem);
      if (!recorder?.isDropping()) return;
      hasGap = true;
      throw new Error('samples are dropped until its disk responds');
    },
    flush: () => recorder?.flush(),
    toggle: async () => {
      const stopped = recorder;
      const wasRunning = stopped !== undefined && stopped.problem() === undefined;
      recorder = undefined;
      await stopped?.close();
      if (wasRunning) {
        const size = formatRecordingSize(stopped.bytes(), stopped.files());
        return stopped.problem() ?? `recording stopped: ${shortenPath(stopped.path)}, ${size}`;
      }
      recorder = await openRecorder(await buildOutputPath(Date.now(), '.ndjson'), { notify: onMessage });
      return `recording to ${shortenPath(recorder.path)}`;
    },
    current: () => (recorder?.problem() === undefined ? describe() : undefined),
    describe,
    close: async (): Promise<boolean> => {
      if (recorder !== undefined) await waitForDisk(recorder.close(), recorder.path);
      const problem = recorder?.problem();
      if (problem !== undefined && problem !== reportedProblem) onMessage?.(problem);
      reportedProblem = problem;
      return problem === undefined && !hasGap;
    },
  };
}

export const formatRecordingSize = (bytes: number, files: number): string =>
  files === 1 ? `${bytes} bytes` : `${bytes} bytes, ${files} files`;

async function openOrThrow(path: string, flag: string, onMessage: RecorderOptions['notify']): Promise<Recorder> {
  try {
    return await openRecorder(path, { notify: onMessage });
  } catch (error) {
    throw new UsageError(flag, errorMessage(error), 'choose a new file');
  }
}
