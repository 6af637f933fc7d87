import { readFileSamples } from '../../../collector/recording/read-samples.ts';
import { type OnRecordingProgress, readRecording } from '../../../loop/read-recording.ts';
import type { Level } from '../../../model/core/severity.ts';
import { createMonitor, screenOptions } from '../../../model/monitor.ts';
import type { ClusterSample } from '../../../model/sample/sample.ts';
import { formatFirstLine } from '../../../model/summary/readable-status.ts';
import type { KnownLatency } from '../../../model/summary/usual-lines.ts';
import { assessCluster, verdictLevels } from '../../../model/summary/verdict.ts';
import type { Alert } from '../../../model/view/finding.ts';
import { shortenNamesInText } from '../../../model/view/short-names.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { buildCheckReport } from '../../../report/check-json.ts';
import { formatBriefReport } from '../../../report/check-text.ts';
import { wrapSteps } from '../../../report/text-layout.ts';
import type { InputFile } from '../../../system/input/input-files.ts';
import { standardInput } from '../../../system/input/open-file.ts';
import { errorMessage } from '../../../text/errors.ts';
import type { ReportPart } from '../../../tools/inspect/report/combined-report.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { formatDayTime } from '../../../util/time.ts';
import { readIgnoredReasons } from '../../options/read-settings.ts';

export { describeMissingParts, readFileSamples, readSamples } from '../../../collector/recording/read-samples.ts';

export type RecordingPart = ReportPart & { readonly path: string; readonly latency: KnownLatency };

/** `error` says why the recording was not read to its end. */
export type RecordingResult = { readonly part?: RecordingPart | undefined; readonly error?: string | undefined };

/** Gives the verdict of `check --replay`. As in a log, a critical problem that has ended is a warning. */
export async function assessRecording(
  samples: AsyncIterable<ClusterSample>,
  name: string,
  path: string,
  onProgress: OnRecordingProgress,
): Promise<RecordingResult> {
  // `inspect` reads no config file.
  const monitor = createMonitor({ ...screenOptions, ignoredReasons: readIgnoredReasons({}, process.env, undefined) });
  let lastCritical: Alert | undefined;
  let error: string | undefined;
  try {
    await readRecording(samples, { onProgress }, (sample) => {
      const { alerts } = monitor.push(sample);
      lastCritical = alerts.find((alert) => alert.severity === 'critical' && !alert.clearedAt) ?? lastCritical;
    });
  } catch (cause) {
    error = errorMessage(cause);
  }
  const view = monitor.latest;
  if (view === undefined) return { error: error ?? `${name}: the recording has no samples` };
  const latency = { at: view.at, members: view.members.map(({ latency, slowness }) => ({ latency, slowness })) };
  return { part: { ...buildPart(view, lastCritical, name, path), path, latency }, error };
}

export async function verifyRecording(file: InputFile, onGap: (text: string) => void): Promise<void> {
  try {
    await readRecording(readFileSamples(file, undefined, onGap), {}, () => {});
  } catch (error) {
    onGap(errorMessage(error));
  }
}

function buildPart(view: ClusterView, lastCritical: Alert | undefined, name: string, path: string): ReportPart {
  const options = { failOn: 'critical', omitHeadline: true } as const;
  const atEnd = verdictLevels[assessCluster(view).verdict];
  const diagnosis = formatFirstLine(view);
  const isActive = view.alerts.some(({ key, clearedAt }) => key === lastCritical?.key && clearedAt === undefined);
  const earlier = atEnd === 'critical' || isActive ? undefined : lastCritical;
  // Unreachable endpoints leave the cluster's state unknown, but they are a problem.
  const level: Level = atEnd === 'critical' || lastCritical === undefined ? atEnd : 'warning';
  const headline =
    earlier === undefined ? diagnosis : shortenNamesInText(addEarlierProblem(diagnosis, atEnd, earlier), view);
  const step = { where: 'For its timeline', command: `etcdoc report ${quoteShellArg(path)}` };
  const steps = path === standardInput ? [] : [step];
  const { clusterId, leader } = view;
  const term = leader.spans.at(-1)?.term;
  const isLed = leader.id !== undefined && term !== undefined && leader.spans.at(-1)?.id === leader.id;
  return {
    title: 'Recording',
    level,
    headline,
    isIncomplete: atEnd === 'unknown',
    steps,
    details: formatBriefReport(view, options) + wrapSteps(steps, ''),
    json: [
      {
        path,
        kind: 'recording',
        recording: { name, check: buildCheckReport(view, options) },
        judgement: { level, headline },
      },
    ],
    claims: [{ source: name, clusterId, leader: isLed ? { id: leader.id, term: Number(term) } : undefined }],
  };
}

function addEarlierProblem(diagnosis: string, atEnd: Level, { raisedAt, finding }: Alert): string {
  const subject = finding.subjectType === 'cluster' ? '' : `${finding.subjectName}: `;
  const problem = `${formatDayTime(raisedAt)} (${subject}${finding.text})`;
  if (atEnd !== 'ok') return `${diagnosis} A critical problem began earlier, at ${problem}.`;
  return `The cluster recovered from a critical problem that began at ${problem}. ${diagnosis}`;
}
