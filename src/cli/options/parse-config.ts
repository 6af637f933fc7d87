import type * as z from 'zod';
import { thresholdChecks } from '../../model/checks/checks.ts';
import { inferUnit } from '../../model/metrics/custom-metrics.ts';
import { UsageError } from '../../text/errors.ts';
import { findClosestMatch, suggestValue } from '../../util/strings.ts';
import type { Environment } from '../process/environment.ts';
import { buildConfigSchema, type ConfigSchema, type CustomMetricRef, customMetricsSchema } from './config-schema.ts';
import { convertConfig, listSchemaKeys } from './config-values.ts';
import { customMetricSchema, validateMetricName } from './custom-metric-schema.ts';
import { toMetricQuery } from './threshold-units.ts';
import { getNumberHint } from './user-input.ts';
import { parseYamlTree, quotingHint, type YamlEntry } from './yaml-tree.ts';

export type Config = z.infer<ConfigSchema> & {
  readonly file: string;
  /** The value of `group.key`. */
  readonly getValue: (path: string) => unknown;
  /** File and line of a key, for errors. */
  readonly locate: (path: string) => string;
  /** Explains how YAML could have altered the value unintentionally, and how to fix that. */
  readonly findPitfall: (path: string) => string | undefined;
};

/** Throws a UsageError that names the file, line and key. */
export function parseConfig(text: string, file: string, env: Environment = process.env): Config {
  const tree = parseYamlTree(text, file) ?? { entries: [] };
  const createLocator = (entries: ReadonlyMap<string, YamlEntry>) => (path: string) => {
    // A missing key is reported at the line of its group.
    const { line } = entries.get(path) ?? entries.get(path.replace(/\.[^.]*$/, '')) ?? {};
    return line === undefined ? `${file} (${path})` : `${file} line ${line} (${path})`;
  };
  const firstPass = convertConfig(tree, customMetricsSchema, file, env);
  const schema = buildConfigSchema(listCustomMetrics(firstPass.content, createLocator(firstPass.entryByPath)));
  const { content, entryByPath } = convertConfig(tree, schema, file, env);
  const locate = createLocator(entryByPath);
  const parsed = schema.safeParse(content, { reportInput: true });
  if (parsed.success) {
    const groups: Readonly<Record<string, object | null | undefined>> = parsed.data;
    const getValue = (path: string): unknown => {
      const [group = '', key = ''] = path.split('.');
      return (groups[group] as Record<string, unknown> | null | undefined)?.[key];
    };
    const findPitfall = (path: string) => describeYamlPitfall(entryByPath.get(path));
    return { ...parsed.data, file, locate, getValue, findPitfall };
  }
  const { issues } = parsed.error;
  // A misspelled key also causes a "missing key" issue, which is less helpful.
  throw toUsageError(issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0], locate, schema);
}

function describeYamlPitfall(entry: YamlEntry | undefined): string | undefined {
  if (entry === undefined || !('text' in entry.node)) return undefined;
  const { text, isNull, isTruncated } = entry.node;
  if (isNull) return text === '' ? undefined : `is read as null by YAML: remove it, or ${quotingHint}`;
  return isTruncated ? `was possibly truncated by YAML, for example at a #: ${quotingHint}` : undefined;
}

/** Lists the metrics under `metrics:`, which `thresholds:` and `view:` can refer to. */
function listCustomMetrics(content: unknown, locate: (path: string) => string): readonly CustomMetricRef[] {
  const { metrics } = content as { readonly metrics?: Readonly<Record<string, { readonly below?: unknown } | null>> };
  if (typeof metrics !== 'object' || Array.isArray(metrics)) return [];
  return Object.entries(metrics ?? {}).map(([name, metric]) => {
    const problem = validateMetricName(name);
    if (problem !== undefined) throw new UsageError(locate(`metrics.${name}`), problem);
    // The full schema reports an invalid definition.
    const { data } = customMetricSchema.safeParse(metric);
    return { name, below: metric?.below === true, unit: data && (data.unit ?? inferUnit(toMetricQuery(data))) };
  });
}

function toUsageError(issue: z.core.$ZodIssue | undefined, locate: Config['locate'], schema: ConfigSchema): UsageError {
  // For a union, report the error of the variant that the value resembles.
  const variantIssues = issue?.code === 'invalid_union' ? issue.errors.flat() : [];
  const bestMatch =
    variantIssues.find(({ code }) => code === 'unrecognized_keys') ?? variantIssues.find(({ path }) => path.length > 0);
  if (issue && bestMatch)
    return toUsageError({ ...bestMatch, path: [...issue.path, ...bestMatch.path] }, locate, schema);
  const path = issue?.path.map(String) ?? [];
  const dotted = path.join('.');
  if (path.length === 3 && path[1] === 'checks' && !thresholdChecks.some((id) => id === path[2]))
    return new UsageError(locate(dotted), 'has no thresholds', 'set false to disable it, or { for: 5m }');
  if (issue?.code === 'unrecognized_keys') {
    const key = issue.keys[0] ?? '';
    const location = locate([...path, key].join('.'));
    if (path[0] === 'metrics' && ['warning', 'critical', 'for'].includes(key))
      return new UsageError(location, 'unknown key', `set its thresholds under thresholds.${dotted}`);
    return unknownKeyError(key, path, location, schema);
  }
  if (issue?.code === 'invalid_union' && path[1] === 'checks')
    return new UsageError(
      locate(dotted),
      'must be false or a mapping of thresholds',
      'use false, { for: 5m } or { warning: 1, critical: 2 }',
    );
  return new UsageError(locate(dotted || 'the whole file'), describeIssue(issue));
}

const nbspHint = 'it contains a non-breaking space, replace it with a plain one';

function unknownKeyError(key: string, path: readonly string[], location: string, schema: ConfigSchema): UsageError {
  const toError = (hint: string) => new UsageError(location, 'unknown key', hint);
  if (key.includes('\u00a0')) return toError(nbspHint);
  // Do not print the text after `:` or `=`, which could be a password.
  const [name = ''] = key.split(/[:=]/, 1);
  const redacted = location.replace(key, () => name);
  if (name !== key) return new UsageError(redacted, 'use KEY: VALUE, with a space after the colon');
  const validGroups = listSchemaKeys([], schema).filter(
    (group) => path.length < 2 && listSchemaKeys([group], schema).includes(key),
  );
  if (validGroups.length > 0) return toError(`move it under ${validGroups.map((group) => `${group}:`).join(' or ')}`);
  return toError(suggestValue(key.split('.', 1).join(), listSchemaKeys(path, schema)));
}

function describeIssue(issue: z.core.$ZodIssue | undefined): string {
  if (issue === undefined) return 'is invalid';
  if (issue.code === 'invalid_type') return describeTypeIssue(issue);
  if (issue.code === 'custom') return issue.message;
  if (issue.code === 'too_small') return `must be at least ${issue.minimum}`;
  if (issue.code === 'too_big') return `must be at most ${issue.maximum}`;
  if (issue.code === 'invalid_value') {
    const choices = issue.values.map(String);
    // A suggestion is more useful than a long list of choices.
    const closest = choices.length > 12 ? findClosestMatch(String(issue.input), choices) : undefined;
    return `has an unknown value: ${closest === undefined ? `use ${choices.join(', ')}` : `did you mean ${closest}?`}`;
  }
  return 'has an invalid value: use a string or a list of strings';
}

function describeTypeIssue(issue: z.core.$ZodIssueInvalidType): string {
  if (/received undefined$/.test(issue.message)) return 'is missing';
  if (issue.expected === 'number') return `is not a number: ${getNumberHint(String(issue.input))}`;
  if (issue.expected === 'boolean') return 'must be true or false';
  if (issue.expected === 'string') return 'is not a string: quote it if it starts with [ or {';
  if (issue.expected === 'array') return 'is not a list: use [A, B]';
  const isMapping = ['object', 'record'].includes(issue.expected);
  if (isMapping && String(issue.input).includes('\u00a0')) return `is not a mapping: ${nbspHint}`;
  return isMapping ? 'is not a mapping: put keys and values below it' : `must be of type ${issue.expected}`;
}
