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
  if (isNull) return text === '' ? undefined : `is a word that YAML takes for nothing: leave it out, or ${inQuotes}`;
  return isCut ? `may have lost a part to YAML, such as a # and what follows: ${inQuotes}` : undefined;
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
    return new UsageError(where(dotted), 'has no bounds', 'write false to switch it off, or { for: 5m }');
  if (issue?.code === 'unrecognized_keys') {
    const key = issue.keys[0] ?? '';
    if (path[0] === 'metrics' && ['warning', 'critical', 'for'].includes(key))
      return new UsageError(where(`${dotted}.${key}`), 'unknown key', `its limits stand under thresholds.${dotted}`);
    return unknownKey(key, path, where, schema);
  }
  if (issue?.code === 'invalid_union' && path[1] === 'checks')
    return new UsageError(
      where(dotted),
      'is neither false nor bounds',
      'write false, { for: 5m } or { warning: 1, critical: 2 }',
    );
  return new UsageError(dotted === '' ? where('the whole file') : where(dotted), expectation(issue));
}

const plainSpace = 'it has a non-breaking space, type a plain one in its place';

function unknownKey(key: string, path: readonly string[], where: Config['where'], schema: ConfigSchema): UsageError {
  const refusal = (cure: string) => new UsageError(where([...path, key].join('.')), 'unknown key', cure);
  if (key.includes('\u00a0')) return refusal(plainSpace);
  // What follows a colon that has no space behind it, or an equals sign, may be a password.
  const [name = ''] = key.split(/[:=]/, 1);
  if (name !== key)
    return new UsageError(
      where([...path, key].join('.')).replace(key, () => name),
      'write it as KEY: VALUE, with the space',
    );
  const homes = keysUnder([], schema).filter((group) => path.length < 2 && keysUnder([group], schema).includes(key));
  if (homes.length > 0) return refusal(`write it under ${homes.map((group) => `${group}:`).join(' or ')}`);
  return refusal(suggestion(key.split('.', 1).join(), keysUnder(path, schema)));
}

function expectation(issue: z.core.$ZodIssue | undefined): string {
  if (issue === undefined) return 'is not understood';
  if (issue.code === 'invalid_type') {
    if (/received undefined$/.test(issue.message)) return 'is missing';
    if (issue.expected === 'number') return `is no number: ${numberCure(String(issue.input))}`;
    if (issue.expected === 'boolean') return 'is neither true nor false: write true or false';
    if (issue.expected === 'string') return 'is no text: write one, in quotes where it begins with [ or {';
    if (issue.expected === 'array') return 'is no list: write it as [A, B]';
    const isMapping = ['object', 'record'].includes(issue.expected);
    if (isMapping && String(issue.input).includes('\u00a0')) return `is no mapping: ${plainSpace}`;
    return isMapping ? 'is no mapping: write keys and values below it' : `is no ${issue.expected}`;
  }
  if (issue.code === 'custom') return issue.message;
  if (issue.code === 'too_small') return `is below ${issue.minimum}: write a number from there on`;
  if (issue.code === 'too_big') return `is above ${issue.maximum}: write a number up to that`;
  if (issue.code === 'invalid_value') {
    const words = issue.values.map(String);
    // Of many words the one that was meant helps more than all of them.
    const meant = words.length > 12 ? nearest(String(issue.input), words) : undefined;
    return `has an unknown value: ${meant === undefined ? `write ${words.join(', ')}` : `did you mean ${meant}?`}`;
  }
  return 'has a value that is not understood: write one text, or a list of texts';
}
