import { createHash } from 'node:crypto';
import { labIgnoredReasons } from '../../lab/cluster/ignored-reasons.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { listDrains } from '../../src/model/maintenance/can-drain.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

/** Two tab-separated tables with one row per sample. A change of wording alters only `texts`. */
export type Digest = { readonly decisions: string; readonly texts: string };

/** Replays a recording through the model of this checkout. */
export async function digestRecording(file: string): Promise<Digest> {
  const monitor = createMonitor({ ...screenOptions, ignoredReasons: labIgnoredReasons });
  let decisions = '';
  let texts = '';
  for await (const sample of readSamples(file)) {
    const view = monitor.push(sample);
    const time = new Date(sample.at).toISOString().slice(11, 23);
    decisions += `${[time, ...listDecisions(view)].join('\t')}\n`;
    texts += `${[time, ...listTexts(view)].join('\t')}\n`;
  }
  return { decisions, texts };
}

function listDecisions(view: ClusterView): readonly string[] {
  const { badge, goOn } = getDiagnosis(view);
  return [
    `${badge.label}:${badge.color}`,
    goOn?.word ?? '-',
    listDrains(view).map(({ answer }) => answer),
    view.members.map(({ health }) => health),
    view.causes.map(
      ({ cause, subjectName, severity, confidence }) => `${cause}:${subjectName}:${severity}:${confidence}`,
    ),
    view.findings.map(({ check, subjectName, severity }) => `${check}:${subjectName}:${severity}`),
  ].map(String);
}

/** The first two lines of the screen, and a hash of all other texts. */
function listTexts(view: ClusterView): readonly string[] {
  const diagnosis = getDiagnosis(view);
  const { findings, causes, unmeasured, events, timeline } = view;
  const all = [findings, causes, unmeasured, diagnosis, listDrains(view), events[0], timeline?.[0]?.text];
  const json = JSON.stringify(all, (_, value) => (typeof value === 'bigint' ? String(value) : value));
  return [diagnosis.headline, diagnosis.effect, createHash('sha256').update(json).digest('hex').slice(0, 8)];
}
