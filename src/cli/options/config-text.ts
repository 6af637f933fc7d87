import type * as z from 'zod';
import { nearest, suggestion } from '../../model/basics/did-you-mean.ts';
import { boundedChecks } from '../../model/checks/checks.ts';
import { UsageError } from '../../text/errors.ts';
import type { Environment } from '../process/environment.ts';
import { keysUnder } from './config-keys.ts';
import { type ConfigSchema, configSchemaWith, type OwnName, ownMetricsSchema } from './config-schema.ts';
import { configValues } from './config-values.ts';
import { nameProblem } from './own-metrics-schema.ts';
import { numberCure } from './typed-text.ts';
import { inQuotes, type YamlEntry, yamlTree } from './yaml-tree.ts';

/** A config file that was understood. */
export type Config = z.infer<ConfigSchema> & {
  readonly file: string;
  /** The value of `group.key`. */
  readonly valueAt: (path: string) => unknown;
  /** File and line of a key, for errors. */
  readonly where: (path: string) => string;
  /** What YAML may have done to the text of a key against the will of its writer, and the cure. */
  readonly doubtAt: (path: string) => string | undefined;
};

/** Reads the text of a config file; what is wrong is an error with file, line and key. */
export function parseConfig(text: string, file: string, env: Environment = process.env): Config {
  const tree = yamlTree(text, file) ?? { entries: [] };
  const whereIn = (written: ReadonlyMap<string, YamlEntry>) => (path: string) => {
    // A key that is missing has the line of its group.
    const { line } = written.get(path) ?? written.get(path.replace(/\.[^.]*$/, '')) ?? {};
    return line === undefined ? `${file} (${path})` : `${file} line ${line} (${path})`;
  };
  const own = configValues(tree, ownMetricsSchema, file, env);
  const schema = configSchemaWith(ownNamesIn(own.content, whereIn(own.written)));
  const { content, written } = configValues(tree, schema, file, env);
  const where = whereIn(written);
  const parsed = schema.safeParse(content, { reportInput: true });
  if (parsed.success) {
    const groups: Readonly<Record<string, object | null | undefined>> = parsed.data;
    const valueAt = (path: string): unknown => {
      const [group = '', key = ''] = path.split('.');
      return (groups[group] as Record<string, unknown> | null | undefined)?.[key];
    };
    return { ...parsed.data, file, where, valueAt, doubtAt: (path) => doubtOfYaml(written.get(path)) };
  }
  const { issues } = parsed.error;
  // A key that is misspelt is missing under its right name too.
  throw explain(issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0], where, schema);
}

function doubtOfYaml(entry: YamlEntry | undefined): string | undefined {
  if (entry === undefined || !('text' in entry.node)) return undefined;
  const { text, isNull, isCut } = entry.node;
  if (isNull) return text === '' ? undefined : `is read as null by YAML: remove it, or ${inQuotes}`;
  return isCut ? `was possibly truncated by YAML, for example at a #: ${inQuotes}` : undefined;
}

/** The metrics under `metrics:`, whose names thresholds and view may use. */
function ownNamesIn(content: unknown, where: (path: string) => string): readonly OwnName[] {
  const { metrics } = content as { readonly metrics?: Readonly<Record<string, { readonly below?: unknown } | null>> };
  if (typeof metrics !== 'object' || Array.isArray(metrics)) return [];
  return Object.entries(metrics ?? {}).map(([name, given]) => {
    const problem = nameProblem(name);
    if (problem !== undefined) throw new UsageError(where(`metrics.${name}`), problem);
    return { name, below: given?.below === true };
  });
}

function explain(
  issue: z.core.$ZodIssue | undefined,
  where: (path: string) => string,
  schema: ConfigSchema,
): UsageError {
  // Where a value may have several forms, the error is about the form that it resembles.
  const forms = issue?.code === 'invalid_union' ? issue.errors.flat() : [];
  const begun = forms.find(({ code }) => code === 'unrecognized_keys') ?? forms.find(({ path }) => path.length > 0);
  if (issue && begun) return explain({ ...begun, path: [...issue.path, ...begun.path] }, where, schema);
  const path = issue?.path.map(String) ?? [];
  const dotted = path.join('.');
  if (path.length === 3 && path[1] === 'checks' && !boundedChecks.some((id) => id === path[2]))
    return new UsageError(where(dotted), 'has no thresholds', 'set false to disable it, or { for: 5m }');
  if (issue?.code === 'unrecognized_keys') {
    const key = issue.keys[0] ?? '';
    if (path[0] === 'metrics' && ['warning', 'critical', 'for'].includes(key))
      return new UsageError(where(`${dotted}.${key}`), 'unknown key', `set its thresholds under thresholds.${dotted}`);
    return unknownKey(key, path, where, schema);
  }
  if (issue?.code === 'invalid_union' && path[1] === 'checks')
    return new UsageError(
      where(dotted),
      'must be false or a mapping of thresholds',
      'use false, { for: 5m } or { warning: 1, critical: 2 }',
    );
  return new UsageError(dotted === '' ? where('the whole file') : where(dotted), expectation(issue));
}

const plainSpace = 'it contains a non-breaking space, replace it with a plain one';

function unknownKey(key: string, path: readonly string[], where: Config['where'], schema: ConfigSchema): UsageError {
  const refusal = (cure: string) => new UsageError(where([...path, key].join('.')), 'unknown key', cure);
  if (key.includes('\u00a0')) return refusal(plainSpace);
  // What follows a colon that has no space behind it, or an equals sign, may be a password.
  const [name = ''] = key.split(/[:=]/, 1);
  if (name !== key)
    return new UsageError(
      where([...path, key].join('.')).replace(key, () => name),
      'use KEY: VALUE, with a space after the colon',
    );
  const homes = keysUnder([], schema).filter((group) => path.length < 2 && keysUnder([group], schema).includes(key));
  if (homes.length > 0) return refusal(`move it under ${homes.map((group) => `${group}:`).join(' or ')}`);
  return refusal(suggestion(key.split('.', 1).join(), keysUnder(path, schema)));
}

function expectation(issue: z.core.$ZodIssue | undefined): string {
  if (issue === undefined) return 'is invalid';
  if (issue.code === 'invalid_type') {
    if (/received undefined$/.test(issue.message)) return 'is missing';
    if (issue.expected === 'number') return `is not a number: ${numberCure(String(issue.input))}`;
    if (issue.expected === 'boolean') return 'must be true or false';
    if (issue.expected === 'string') return 'is not a string: quote it if it starts with [ or {';
    if (issue.expected === 'array') return 'is not a list: use [A, B]';
    const isMapping = ['object', 'record'].includes(issue.expected);
    if (isMapping && String(issue.input).includes('\u00a0')) return `is not a mapping: ${plainSpace}`;
    return isMapping ? 'is not a mapping: put keys and values below it' : `must be of type ${issue.expected}`;
  }
  if (issue.code === 'custom') return issue.message;
  if (issue.code === 'too_small') return `must be at least ${issue.minimum}`;
  if (issue.code === 'too_big') return `must be at most ${issue.maximum}`;
  if (issue.code === 'invalid_value') {
    const words = issue.values.map(String);
    // Of many words the one that was meant helps more than all of them.
    const meant = words.length > 12 ? nearest(String(issue.input), words) : undefined;
    return `has an unknown value: ${meant === undefined ? `use ${words.join(', ')}` : `did you mean ${meant}?`}`;
  }
  return 'has an invalid value: use a string or a list of strings';
}
