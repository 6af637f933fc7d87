import { wrapBareCommand, wrapFacts, wrapParagraph, wrapParagraphs } from '../../../report/text-layout.ts';
import { cleanLines, formatJson, type PrintableText } from '../../../text/clean.ts';
import { getReportWidth } from '../../../text/report-width.ts';
import { measureWidth } from '../../../text/width.ts';
import { formatInteger, plural } from '../../../util/format.ts';
import { sum } from '../../../util/math.ts';
import { formatIsoTime } from '../../../util/time.ts';
import { findNextStage, type RescueGuide, type SourceRow, type Stage, type StageId } from '../model/guide.ts';
import type { RescueStep } from '../model/steps/step-record.ts';
import { formatRescueSteps } from './rescue-steps.ts';

type Result = RescueGuide['result'];

export const guideExitCodes: Readonly<Record<Result, number>> = {
  done: 0,
  nothing: 0,
  planned: 1,
  refused: 1,
  unknown: 3,
};

const resultLabels: Readonly<Record<Result, string>> = {
  done: 'DONE: ',
  nothing: 'OK: ',
  planned: '',
  refused: 'REFUSED: ',
  unknown: 'UNKNOWN: ',
};

/** A terminal has at least 24 rows, and the prompt takes one. */
const maxRows = 23;

/** How much is printed besides the headline and the next step. */
type Detail = {
  readonly plan: 'list' | 'line' | 'none';
  readonly sources: 'all' | 'chosen' | 'none';
  readonly maxCautions: number;
  readonly hasEvidence: boolean;
  /** The advice, once the stages have begun. */
  readonly hasReminder: boolean;
  readonly hasNotes: boolean;
  readonly hasGaps: boolean;
};

const fullDetail: Detail = {
  ...{ plan: 'list', sources: 'all', maxCautions: Number.POSITIVE_INFINITY },
  ...{ hasEvidence: true, hasReminder: true, hasNotes: true, hasGaps: true },
};

const leastDetail: Detail = {
  ...{ plan: 'none', sources: 'none', maxCautions: 0 },
  ...{ hasEvidence: false, hasReminder: false, hasNotes: false, hasGaps: false },
};

/** The most important first. Each is added if it still fits. */
const additions: readonly Partial<Detail>[] = [
  { plan: 'line' },
  { sources: 'chosen' },
  { maxCautions: 1 },
  { sources: 'all' },
  { hasReminder: true },
  { hasEvidence: true },
  { hasGaps: true },
  { maxCautions: 2 },
  { maxCautions: Number.POSITIVE_INFINITY },
  { hasNotes: true },
  { plan: 'list' },
];

export function formatGuideText(guide: RescueGuide, showsAll = false): PrintableText {
  if (showsAll) return cleanLines(joinSections(listAllSections(guide), { hasGaps: true }));
  const format = (detail: Detail) => joinSections(listScreenSections(guide, detail), detail);
  // However long its block is, a step names the data that it uses, and the choice to rebuild comes with a caution.
  let detail: Detail = { ...leastDetail, ...(guide.begin === undefined ? { sources: 'chosen' } : { maxCautions: 1 }) };
  for (const addition of additions)
    if (countRows(format({ ...detail, ...addition })) <= maxRows) detail = { ...detail, ...addition };
  return cleanLines(format(detail));
}

function listAllSections(guide: RescueGuide): string[] {
  const { advice = [], stages = [], notes = [], rerun } = guide;
  const isLastResort = advice.length > 0 && stages.length > 0;
  const formatStage = (stage: Stage) =>
    formatStageTitle(stage, stages) + (stage.isDone ? '' : formatRescueSteps(stage.steps, '        '));
  return [
    ...listSituation(guide, fullDetail),
    section(isLastResort ? 'TRY THIS FIRST' : 'WHAT TO DO', formatRescueSteps(advice, '  ')),
    ...listDataSections(guide, fullDetail),
    section(isLastResort ? 'ONLY IF THAT FAILS' : 'STEPS', stages.map(formatStage).join('')),
    section('NOTES', formatRescueSteps(notes, '  ')),
    rerun === undefined ? '' : formatRescueSteps([{ where: 'to verify each step', command: rerun }], ''),
  ];
}

/** The next step comes last, so that it is on the screen even if the rest does not fit. */
function listScreenSections(guide: RescueGuide, detail: Detail): string[] {
  const { advice = [], stages = [], notes = [], begin } = guide;
  const next = findNextStage(guide);
  if (next === undefined)
    return [
      ...listSituation(guide, { ...detail, hasEvidence: detail.hasEvidence || guide.sources === undefined }),
      ...listDataSections(guide, { ...detail, sources: 'all' }),
      detail.plan === 'list' ? formatPlan(stages, detail) : '',
      section('WHAT TO DO', formatRescueSteps([...advice, ...notes], '', { isBrief: true })),
    ];
  const context = [...listSituation(guide, detail), ...listDataSections(guide, detail)];
  if (begin !== undefined)
    return [
      ...context,
      section('NEXT', formatRescueSteps(advice, '', { isBrief: true })),
      section('ONLY IF THAT FAILS', formatPlan(stages, detail) + formatRescueSteps(begin, '')),
    ];
  const reminder = detail.hasReminder ? advice.filter((step) => typeof step === 'string').slice(0, 1) : [];
  return [
    ...context,
    wrapParagraphs(reminder.map((text) => `Still better: ${text}.`)),
    detail.hasNotes ? section('NOTES', formatRescueSteps(notes, '  ')) : '',
    formatPlan(stages, detail),
    wrapParagraph(next.title, 'NEXT: ') + formatRescueSteps(next.steps, ''),
    formatRerun(guide, detail),
  ];
}

function formatRerun({ rerun, cautions = [] }: RescueGuide, { maxCautions }: Detail): string {
  if (rerun === undefined) return '';
  const areCautionsHidden = maxCautions === 0 && cautions.length > 0;
  const more = `; --all shows ${areCautionsHidden ? plural(cautions, '# caution') : 'more'}`;
  // A heading would take a row from the details.
  return wrapBareCommand({ command: rerun, remark: `run next${more}` }, 0);
}

const listSituation = ({ result, headline, evidence = [] }: RescueGuide, { hasEvidence }: Detail): string[] => [
  wrapParagraph(headline, resultLabels[result]) + (hasEvidence ? wrapParagraphs(evidence, '  - ') : ''),
];

function listDataSections({ sources = [], cautions = [] }: RescueGuide, detail: Detail): string[] {
  const rows = sources.filter(({ isChosen }) => detail.sources === 'all' || (isChosen && detail.sources === 'chosen'));
  const shown = cautions.slice(0, detail.maxCautions);
  const more = shown.length < cautions.length ? ` (${cautions.length - shown.length} more with --all)` : '';
  return [section('DATA', rows.map(formatSource).join('')), section(`CAUTION${more}`, wrapParagraphs(shown, '  - '))];
}

const stageNames: Partial<Record<StageId, string>> = {
  tool: 'install tool',
  fence: 'stop',
  hash: 'compare',
  unforce: 'fix settings',
  'change-host': 'change host',
  'put-back': 'put back',
};

function formatPlan(stages: readonly Stage[], { plan }: Detail): string {
  if (plan === 'none' || stages.length < 2) return '';
  if (plan === 'list') return stages.map((stage) => formatStageTitle(stage, stages)).join('');
  const names = stages.map(({ id, isDone }) => `${stageNames[id] ?? id}${isDone ? ' (done)' : ''}`);
  return wrapFacts(names, 'Plan: ');
}

const section = (title: string, body: string): string => body && `${title}\n${body}`;

const joinSections = (sections: readonly string[], { hasGaps }: Pick<Detail, 'hasGaps'>): string =>
  sections.filter(Boolean).join(hasGaps ? '\n' : '');

/** A quoted argument is never split, so the terminal wraps it. */
const countRows = (text: string): number =>
  sum(
    text
      .trimEnd()
      .split('\n')
      .map((line) => Math.max(1, Math.ceil(measureWidth(line) / getReportWidth()))),
  );

export function formatGuideJson(problem: string, guide: RescueGuide, at: number): PrintableText {
  const { result, evidence = [], advice = [], sources = [], cautions = [], stages = [], notes = [] } = guide;
  const json = {
    schema: 'etcdoc.rescue/v1',
    at: formatIsoTime(at),
    problem,
    result,
    exitCode: guideExitCodes[result],
    summary: guide.headline,
    next: findNextStage(guide)?.id ?? null,
    otherHistory: guide.hasOtherHistory === true,
    ...(guide.clusterState !== undefined && { clusterState: guide.clusterState }),
    evidence,
    advice: advice.map(toStepJson),
    begin: guide.begin?.map(toStepJson) ?? null,
    sources: sources.map(({ isChosen, index = null, revision = null, ...rest }) => ({
      ...rest,
      index,
      revision,
      chosen: isChosen,
    })),
    cautions,
    stages: stages.map((stage) => ({
      id: stage.id,
      title: stage.title,
      state: getStageState(stage, stages),
      steps: stage.isDone ? [] : stage.steps.map(toStepJson),
    })),
    notes: notes.map(toStepJson),
    rerun: guide.rerun ?? null,
  };
  return formatJson(json, 2);
}

function toStepJson(step: RescueStep) {
  if (typeof step === 'string') return { where: null, command: null, text: step };
  const json = { where: step.where ?? null, command: step.command, text: step.remark ?? null };
  return 'effect' in step ? { ...json, effect: step.effect, undo: step.undo } : json;
}

function getStageState(stage: Stage, stages: readonly Stage[]): 'done' | 'next' | 'then' {
  if (stage.isDone) return 'done';
  return stage === findNextStage({ stages }) ? 'next' : 'then';
}

function formatSource({ name, index, revision, isChosen, loss }: SourceRow): string {
  const position = index && revision ? `entry ${formatInteger(index)}, revision ${formatInteger(revision)}; ` : '';
  return wrapParagraph(`${name}: ${position}${loss}`, isChosen ? '  use   ' : '  -     ');
}

const formatStageTitle = (stage: Stage, stages: readonly Stage[]): string =>
  wrapParagraph(stage.title, `  ${getStageState(stage, stages)}  `);
