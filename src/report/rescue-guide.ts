import type { Step } from '../model/core/step.ts';
import type { RescueGuide, SourceRow, Stage } from '../model/recovery/guide.ts';
import { cleanLines, formatJson, type PrintableText } from '../text/clean.ts';
import { formatInteger } from '../util/format.ts';
import { capitalize } from '../util/strings.ts';
import { formatIsoTime } from '../util/time.ts';
import { wrapParagraph, wrapParagraphs, wrapStep } from './text-layout.ts';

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

export function formatGuideText(guide: RescueGuide): PrintableText {
  const { result, headline, evidence = [], advice = [], sources = [], cautions = [], stages = [], notes = [] } = guide;
  const next = stages.find(({ isDone }) => !isDone);
  const isLastResort = advice.length > 0 && stages.length > 0;
  const section = (title: string, body: string) => body && `${title}\n${body}`;
  const sections = [
    wrapParagraph(headline, resultLabels[result]) + wrapParagraphs(evidence, '  - '),
    section(isLastResort ? 'TRY THIS FIRST' : 'WHAT TO DO', formatSteps(advice, '  ')),
    section('DATA', sources.map(formatSource).join('')),
    section('CAUTION', wrapParagraphs(cautions, '  - ')),
    section(
      isLastResort ? 'ONLY IF THAT FAILS' : 'STEPS',
      stages.map((stage) => formatStage(stage, getStageState(stage, stages))).join(''),
    ),
    section('NOTES', formatSteps(notes, '  ')),
    next &&
      guide.rerun &&
      wrapParagraph(`${next.title}.`, 'Next: ') +
        formatSteps([{ where: 'to verify each step', command: guide.rerun }], ''),
  ];
  return cleanLines(sections.filter(Boolean).join('\n'));
}

export function formatGuideJson(problem: string, guide: RescueGuide, at: number): PrintableText {
  const { result, evidence = [], advice = [], sources = [], cautions = [], stages = [], notes = [] } = guide;
  const json = {
    schema: 'etcdoc.rescue/v1',
    at: formatIsoTime(at),
    problem,
    result,
    exitCode: guideExitCodes[result],
    summary: guide.headline,
    evidence,
    advice: advice.map(toStepJson),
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

const toStepJson = (step: Step) =>
  typeof step === 'string'
    ? { where: null, command: null, text: step }
    : { where: step.where ?? null, command: step.command, text: step.remark ?? null };

function getStageState(stage: Stage, stages: readonly Stage[]): 'done' | 'next' | 'then' {
  if (stage.isDone) return 'done';
  return stage === stages.find(({ isDone }) => !isDone) ? 'next' : 'then';
}

function formatSource({ name, index, revision, isChosen, loss }: SourceRow): string {
  const position = index && revision ? `entry ${formatInteger(index)}, revision ${formatInteger(revision)}; ` : '';
  return wrapParagraph(`${name}: ${position}${loss}`, isChosen ? '  use   ' : '  -     ');
}

const formatStage = ({ title, steps, isDone }: Stage, state: string): string =>
  wrapParagraph(title, `  ${state}  `) + (isDone ? '' : formatSteps(steps, '        '));

/** A command gets lines of its own, so that it can be selected and pasted as a whole. */
function formatSteps(steps: readonly Step[], indent: string): string {
  const formatOne = (step: Step) => {
    if (typeof step === 'string') return wrapParagraph(capitalize(step) + (step.endsWith('.') ? '' : '.'), indent);
    const { where, remark, command } = step;
    const title = `${capitalize(where ?? 'run here')}${remark === undefined ? '' : ` (${remark})`}:`;
    const intro = wrapParagraph(title, indent);
    const lines = command.match(chainedCommand) ?? [];
    return (
      intro +
      lines
        .map((line, index) =>
          wrapStep({ command: line }, indent + (lines[index - 1]?.endsWith('; then ') ? '    ' : '  ')),
        )
        .join('')
    );
  };
  return steps.map(formatOne).join('');
}

/** Matches up to and including the next unquoted `&&` or `then`, after which a shell continues on the next line. */
const chainedCommand = /(?:'[^']*'|"[^"]*"|\\.|[^'"\\])+?(?:&& |; then |$)/g;
