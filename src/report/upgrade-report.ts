import { formatStep } from '../model/core/step.ts';
import type { UpgradeAssessment } from '../model/maintenance/upgrade/gate.ts';
import { clean, cleanLines, type PrintableText } from '../text/clean.ts';
import { formatDuration, joinNames } from '../util/format.ts';
import type { CheckV1 } from './schema/check-v1.ts';
import { formatAlignedTable, wrapParagraph, wrapStep } from './text-layout.ts';

type UpgradeJson = NonNullable<CheckV1['upgrade']>;
export type UpgradeBackup = UpgradeJson['backup'];

export function formatUpgradeAnswer(assessment: UpgradeAssessment, backup: UpgradeBackup): PrintableText {
  const { answer, direction, reasons, members } = assessment;
  const columns = ['MEMBER', 'VERSION', 'SETTINGS CHECKED', 'V2 DATA'];
  const parts = [
    wrapParagraph(describeAnswer(assessment), `${answer.toUpperCase()}: `),
    ...reasons.flatMap(({ answer: label, text, remedy }) => [
      wrapParagraph(text, `  ${label}: `),
      remedy === undefined ? '' : wrapStep(remedy, '    do: '),
    ]),
    members.length === 0 ? '' : `\n${formatAlignedTable({ columns, rows: members.map(toRow) })}`,
    `\n${wrapParagraph(describeBackup(backup), 'Backup: ')}`,
    answer === 'yes' && direction !== 'none' ? wrapParagraph(nextStep, 'Next: ') : '',
  ];
  return cleanLines(parts.join(''));
}

export function toUpgradeJson(assessment: UpgradeAssessment, backup: UpgradeBackup): UpgradeJson {
  const { answer, target, direction, reasons, members } = assessment;
  return {
    answer,
    target,
    direction: direction ?? null,
    reasons: reasons.map(({ remedy, ...reason }) => ({ ...reason, remedy: remedy ? formatStep(remedy) : null })),
    members: members.map(({ id, label, version, ...coverage }) => ({
      id,
      name: label,
      version: version ?? null,
      ...coverage,
    })),
    backup,
  };
}

const nextStep = 'take a snapshot, then run etcdoc drain-ready before each restart';

function describeAnswer({ answer, requested, target, versions, direction }: UpgradeAssessment): string {
  const release = requested === target ? target : `${requested} (checked as ${target})`;
  if (direction === undefined) return `cannot tell whether it is safe to move to ${requested}`;
  if (direction === 'none' && answer === 'yes') return `all members already run ${target}`;
  const verdict = { yes: 'safe to', no: 'not safe to', unknown: 'cannot tell whether it is safe to' }[answer];
  if (direction === 'none') return `${verdict} restart the members with ${release}`;
  return `${verdict} ${direction} from ${joinNames(versions.filter((version) => version !== target))} to ${release}`;
}

const coverageLabels = {
  checked: 'checked',
  inferred: 'inferred from local WAL',
  'not-needed': 'not needed',
  unchecked: 'NOT CHECKED',
};
const kindLabels = { flag: 'flags', variable: 'environment', 'config-key': 'config file' };

function toRow({ label, version = '-', flags, sources, v2Data }: UpgradeAssessment['members'][number]): string[] {
  const kinds = Object.entries(kindLabels).flatMap(([id, name]) =>
    sources.some(({ kind }) => kind === id) ? name : [],
  );
  const settings = kinds.length === 1 ? `${kinds[0]} only` : kinds.join(', ');
  return [clean(label), clean(version), settings || coverageLabels[flags], coverageLabels[v2Data]];
}

function describeBackup({ path, ageSeconds, problem }: UpgradeBackup): string {
  const newest = ageSeconds === null ? [] : [`${path} is intact and ${formatDuration(ageSeconds)} old`];
  return [...newest, ...(problem === null ? [] : [problem])].join('; ');
}
