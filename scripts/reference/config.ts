import type * as z from 'zod';
import { customMetricKeyHelp } from '../../src/cli/options/custom-metric-schema.ts';
import { listVariableNames } from '../../src/cli/options/read-settings.ts';
import {
  allSettings,
  connectionKeys,
  daemonKeys,
  etcdctl2Variables,
  legacySettings,
  legacyThresholds,
} from '../../src/cli/options/settings.ts';
import { thresholdSyntax } from '../../src/cli/options/threshold-values.ts';
import { defaultResendSeconds } from '../../src/daemon/outputs/alertmanager.ts';
import { deliveryLimits } from '../../src/daemon/outputs/delivery.ts';
import { defaultEventObject } from '../../src/daemon/outputs/kubernetes-events.ts';
import { type OutputKey, outputDefinitions, outputIds } from '../../src/daemon/outputs/outputs.ts';
import { daemonFields, daemonSettings, toSettingName } from '../../src/daemon/state/settings.ts';
import { chartIds } from '../../src/model/core/traits.ts';
import { metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import { columnIds, paneSettings, type ViewKey, viewKeys, viewOptions } from '../../src/model/view/view-options.ts';
import { units } from '../../src/util/format.ts';
import {
  code,
  codeList,
  joinParts,
  optionalCode,
  type PageBlocks,
  renderTable,
  toMarkdown,
  wrapParagraph,
} from './markdown.ts';
import { renderSettings } from './settings.ts';
import { formatExact } from './thresholds.ts';

export const configBlocks: PageBlocks = {
  connection: () => renderSettings(connectionKeys),
  restart: () => {
    const fields = daemonFields.filter((field) => daemonSettings[field].reload === 'restart');
    const keys = codeList(fields.map((field) => allSettings[toSettingName(field)].config));
    return wrapParagraph(`A change to one of these keys needs a restart, which the daemon logs: ${keys}.`);
  },
  etcdctl2: () => {
    const ignored = codeList(etcdctl2Variables.map(({ variable }) => variable));
    const current = codeList(etcdctl2Variables.flatMap(({ setting }) => listVariableNames(setting).slice(-1)));
    return wrapParagraph(
      `etcdoc ignores these variables of etcdctl 2, with a warning: ${ignored}. Set these instead: ${current}.`,
    );
  },
  daemon: () => renderSettings(daemonKeys, false),
  outputs: () => renderTable(['Config key', 'Default', 'Description'], outputIds.flatMap(listOutputRows)),
  units: () =>
    renderTable(
      ['Unit', 'Examples'],
      units.map((unit) => [code(unit), thresholdSyntax[unit].examples]),
    ),
  'custom-metric': () =>
    renderTable(
      ['Key', 'Description'],
      customMetricKeyHelp.map(({ keys, help }) => [codeList(keys), help]),
    ),
  view: () =>
    joinParts([
      renderTable(['Config key', 'Default', 'Values', 'Description'], viewKeys.map(renderViewRow)),
      wrapParagraph(`Columns: ${codeList(columnIds)}.`),
      wrapParagraph(`Charts: ${codeList(chartIds)}.`),
      wrapParagraph(`Panes: ${codeList(paneSettings)}.`),
    ]),
  'legacy-settings': () =>
    renderTable(
      ['Config key', 'Variable', 'Current key'],
      legacySettings.map(({ config, variable, setting }) => [
        code(config),
        optionalCode(variable),
        code(allSettings[setting].config),
      ]),
    ),
  'legacy-thresholds': () =>
    renderTable(['Config key', 'Variable', 'Sets', 'Default'], legacyThresholds.map(renderLegacyThresholdRow)),
};

type OutputField = { [Key in OutputKey]: keyof (typeof outputDefinitions)[Key]['schema']['shape'] }[OutputKey];

/** The schemas have the keys and their limits, but no descriptions. */
const outputFields: Readonly<Record<OutputField, { readonly help: string; readonly default?: string }>> = {
  urls: { help: 'one URL or a list; each gets every alert' },
  url: { help: 'receives one POST per notification' },
  labels: { help: 'labels to add to every alert' },
  resend_seconds: { help: 'how often firing alerts are sent again', default: String(defaultResendSeconds) },
  username: { help: 'user for basic authentication; needs `password_file`' },
  password_file: { help: 'file with the password of `username`' },
  bearer_token_file: { help: 'file with a bearer token; cannot be combined with `username`' },
  ca_file: { help: "CA of the receiver's certificate, instead of the system's CAs" },
  timeout_seconds: { help: 'timeout of each request', default: String(deliveryLimits.timeoutMs / 1000) },
  object: { help: "what the Events are about: `node`, or `pod` for etcdoc's pod", default: defaultEventObject },
};

function listOutputRows(output: OutputKey): readonly (readonly string[])[] {
  const fields = Object.entries<z.ZodType>(outputDefinitions[output].schema.shape);
  return fields.map(([field, schema]) => {
    const { help, default: defaultValue } = outputFields[field as OutputField];
    // A range is part of a refinement, so only the error for a value outside it shows the bounds.
    const range = field.endsWith('_seconds') ? `; ${schema.safeParse(-1).error?.issues[0]?.message}` : '';
    return [
      code(`serve.${output}.${field}`),
      schema.safeParse(undefined).success ? optionalCode(defaultValue) : 'required',
      help + range,
    ];
  });
}

function renderViewRow(key: ViewKey): readonly string[] {
  const { defaultValue, type, help } = viewOptions[key];
  // Some help texts only repeat the choices.
  const description =
    Array.isArray(type) && help === type.join(', ') ? `same as ${code(`--${key}`)}` : toMarkdown(help);
  const defaultCell = typeof defaultValue === 'object' ? '' : code(String(defaultValue));
  return [code(`view.${key}`), defaultCell, describeViewValues(key), description];
}

/** A cell names these lists instead of repeating them. */
const namedLists: Readonly<Record<string, readonly string[]>> = {
  metric: metricIds,
  column: columnIds,
  chart: chartIds,
  pane: paneSettings,
};

function describeViewValues(key: ViewKey): string {
  const { type, acceptsCustomMetrics } = viewOptions[key];
  if (type === 'seconds') return 'a duration';
  if (type === 'switch') return 'a boolean';
  const choices = 'each' in type ? type.each : type;
  const lists = Object.entries(namedLists).filter(([, names]) => names.every((name) => choices.includes(name)));
  const others = choices.filter((choice) => !lists.some(([, names]) => names.includes(choice)));
  const kinds = [...lists.map(([kind]) => kind), ...(acceptsCustomMetrics ? ['custom metric'] : [])];
  if ('each' in type) return `a boolean for each ${[...kinds, ...others.map(code)].join(' or ')}`;
  return [...others.map(code), ...kinds.map((kind) => `a ${kind}`)].join(', ');
}

function renderLegacyThresholdRow(legacy: (typeof legacyThresholds)[number]): readonly string[] {
  const names = [code(`thresholds.${legacy.key}`), code(legacy.variable)];
  if ('check' in legacy)
    return [...names, `${code(legacy.check)}, counted over ${formatExact(legacy.withinSeconds, 'seconds')}`, 'none'];
  return [...names, code(legacy.metric), String(metricRegistry[legacy.metric].levels?.critical ?? 'none')];
}
