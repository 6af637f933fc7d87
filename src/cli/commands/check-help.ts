import runbooks from '../../daemon/http/runbooks.json' with { type: 'json' };
import { toAlertName } from '../../daemon/outputs/alertmanager.ts';
import type { Check } from '../../model/checks/check.ts';
import { findCheck } from '../../model/checks/custom-thresholds.ts';
import type { CheckId } from '../../model/core/check-id.ts';
import { checkIds, isThresholdId } from '../../model/core/check-id.ts';
import { isPresent } from '../../model/core/step.ts';
import { isInRegistry } from '../../model/metrics/custom-metrics.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import { wrapFacts, wrapParagraph, wrapParagraphs } from '../../report/text-layout.ts';
import { describeThreshold } from './config-help.ts';

/** The HTML of each runbook by its anchor. */
const sections = new Map(
  Array.from(runbooks.lines.join('\n').matchAll(/<h2 id="(.*?)">.*?(?=<h2 |<\/body>)/gs), ([html, id = '']) => [
    id,
    html,
  ]),
);

/** Each runbook ends with the names of its alerts, including those of other rule sets. */
const sectionsByAlert = new Map(
  [...sections.values()].flatMap((html) =>
    (html.split('Alerts: ')[1]?.match(/\betcd\w+/gi) ?? []).map((name) => [name, html]),
  ),
);

export const checkHelpTopics: readonly string[] = [
  'runbooks',
  ...checkIds,
  ...sections.keys(),
  ...sectionsByAlert.keys(),
];

/** Returns undefined unless `id` names a check, an alert or a runbook. */
export function formatCheckHelp(id: string): string | undefined {
  if (id === 'runbooks')
    return wrapFacts([...sections.keys()], 'Runbooks: ') + wrapParagraph('Run etcdoc help NAME to read one.');
  const check = findCheck(checkIds.find((known) => toAlertName(known) === id) ?? (id as CheckId));
  const section = sections.get(check?.runbook ?? id) ?? sectionsByAlert.get(id.replace(/^EtcdLimit.+/, 'EtcdLimit'));
  if (section === undefined) return undefined;
  // The config file defines the meaning of a user's threshold.
  const meaning = check && !isThresholdId(check.id) ? `${describeCheck(check)}\n` : '';
  return `${meaning}Runbook: ${convertToText(section)}${check && meaning ? explainSilencing(check) : ''}`;
}

function describeCheck({ id, title, alertText, inputs, metric, effect }: Check): string {
  const entry = metric !== undefined && isInRegistry(metric) ? metricRegistry[metric] : undefined;
  const sentences = [
    `${id}: ${alertText ?? title}.`,
    effect,
    `It reads ${entry?.check ? describeThreshold(entry.title, entry.unit, entry.levels) : inputs}.`,
    entry?.help,
  ];
  return wrapParagraphs(sentences.filter(isPresent));
}

function explainSilencing({ id, metric }: Check): string {
  // Disabling these checks would hide a disk that becomes slow.
  const isDiskLatency = metric === 'walFsyncP99' || metric === 'backendCommitP99';
  const [effect, ...lines] = isDiskLatency
    ? ['accept disks that have always been modest', 'accept_modest_disks: true']
    : ['silence this check', 'checks:', `  ${id}: false  # or { for: 1h } to delay its alert`];
  const intro = wrapParagraph(`To ${effect}, add this to /etc/etcdoc/config.yaml (see etcdoc help config):`);
  return `\n${intro}\n    thresholds:\n${lines.map((line) => `      ${line}\n`).join('')}`;
}

/** Handles only the elements that `npm run generate` writes. Commands are not wrapped, so that they can be pasted. */
function convertToText(html: string): string {
  const blocks = Array.from(
    html.matchAll(/<(h2|p|pre|ol|ul|tbody)(?: start="(\d+)"| .*?)?>(.*?)<\/\1>/gs),
    ([, tag, start = '1', content = '']) => {
      if (tag === 'pre') return stripTags(content).replace(/^(?=.)/gm, '    ');
      if (tag === 'h2' || tag === 'p') return wrapParagraph(toSingleLine(content));
      const items = content
        .split(/<li>|<tr>/)
        .slice(1)
        .map(toSingleLine);
      return items
        .map((item, index) => wrapParagraph(item, tag === 'ol' ? `${Number(start) + index}. ` : '- '))
        .join('');
    },
  );
  return blocks.join('\n');
}

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', '#39': "'" };

const stripTags = (html: string): string =>
  html.replace(/<.*?>/g, '').replace(/&(#?\w+);/g, (entity, name: string) => entities[name] ?? entity);

const toSingleLine = (html: string): string => stripTags(html).trim().replaceAll('\n', ' ');
