import { openRecorder, type Recorder, type RecorderOptions } from '../../../collector/recording/recorder.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { errorMessage, UsageError } from '../../../text/errors.ts';
import { buildOutputPath, shortenPath } from '../../process/output-file.ts';

export type RecordingSwitch = ReturnType<typeof createRecordingSwitch>;

/** A recording that can be toggled. With `path`, it starts immediately or throws a UsageError. */
export function createRecordingSwitch(
  path: string | undefined,
  flag = '--record',
  onMessage?: RecorderOptions['notify'],
) {
  let recorder: Recorder | undefined = path === undefined ? undefined : openOrThrow(path, flag, onMessage);
  const stop = (): Recorder | undefined => {
    const stopped = recorder;
    recorder = undefined;
    stopped?.close();
    return stopped;
  };
  return {
    write: (sample: ClusterSample) => {
      recorder?.write(sample);
      const problem = recorder?.problem();
      if (problem === undefined) return;
      stop();
      throw new Error(problem);
    },
    /** Returns a status message. */
    toggle: () => {
      const stopped = stop();
      if (stopped)
        return `recording stopped: ${shortenPath(stopped.path)}, ${formatRecordingSize(stopped.bytes(), stopped.files())}`;
      recorder = openRecorder(buildOutputPath(Date.now(), '.ndjson'), { notify: onMessage });
      return `recording to ${shortenPath(recorder.path)}`;
    },
    current: () => recorder && { path: recorder.path, bytes: recorder.bytes(), files: recorder.files() },
    close: () => void stop(),
  };
}

export const formatRecordingSize = (bytes: number, files: number): string =>
  files === 1 ? `${bytes} bytes` : `${bytes} bytes, ${files} files`;

function openOrThrow(path: string, flag: string, onMessage: RecorderOptions['notify']): Recorder {
  try {
    return openRecorder(path, { notify: onMessage });
  } catch (error) {
    throw new UsageError(flag, errorMessage(error), 'choose a new file');
  }
}
