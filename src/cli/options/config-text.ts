import { load, YAMLException } from 'js-yaml';
import type * as z from 'zod';
import { nearest, suggestion } from '../../model/basics/did-you-mean.ts';
import { boundedChecks } from '../../model/checks/checks.ts';
import { UsageError } from '../../text/errors.ts';
import { type ConfigSchema, configSchemaWith, keysUnder, type OwnName } from './config-schema.ts';
import { nameProblem } from './own-metrics-schema.ts';
import { linesOfKeys } from './yaml-lines.ts';

/** A config file that was understood. */
export type Config = z.infer<ConfigSchema> & {
  readonly file: string;
  /** The value of `group.key`. */
  readonly valueAt: (path: string) => unknown;
  /** File and line of a key, for errors. */
  readonly where: (path: string) => string;
};

/** Reads the text of a config file; what is wrong is an error with file, line and key. */
export function parseConfig(text: string, file: string): Config {
  const where = (path: string) => `${file} ${lineOf(path)}`;
  if (text.replace(/^\s*#.*$/gm, '').trim() === '') return { file, where, valueAt: () => undefined };
  const content = loadYaml(text, file);
  const lines = linesOfKeys(text);
  const schema = configSchemaWith(ownNamesIn(content, where));
  const parsed = schema.safeParse(content, { reportInput: true });
  if (parsed.success) {
    const groups: Readonly<Record<string, object | null | undefined>> = parsed.data;
    const valueAt = (path: string): unknown => {
      const [group = '', key = ''] = path.split('.');
      return (groups[group] as Record<string, unknown> | null | undefined)?.[key];
    };
    return { ...parsed.data, file, where, valueAt };
  }
  const { issues } = parsed.error;
  // A key that is misspelt is missing under its right name too.
  throw explain(issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0], where, schema);

  function lineOf(path: string): string {
    const line = lines?.get(path);
    return line === undefined ? `(${path})` : `line ${line} (${path})`;
  }
}

function loadYaml(text: string, file: string): unknown {
  try {
    return load(text) ?? {};
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const line = error.mark === undefined ? '' : ` line ${error.mark.line + 1}`;
    throw new UsageError(`${file}${line}`, error.reason, 'correct the YAML');
  }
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
  const begun = issue?.code === 'invalid_union' ? issue.errors.flat().find(isInside) : undefined;
  if (issue && begun) return explain({ ...begun, path: [...issue.path, ...begun.path] }, where, schema);
  const path = issue?.path.map(String) ?? [];
  const dotted = path.join('.');
  if (path.length === 3 && path[1] === 'checks' && !boundedChecks.some((id) => id === path[2]))
    return new UsageError(where(dotted), 'has no bounds', 'write false to switch it off, or { for: 5m }');
  if (issue?.code === 'unrecognized_keys') {
    const key = issue.keys[0] ?? '';
    if (path[0] === 'metrics' && ['warning', 'critical', 'for'].includes(key))
      return new UsageError(where(`${dotted}.${key}`), 'unknown key', `its limits stand under thresholds.${dotted}`);
    return new UsageError(where([...path, key].join('.')), 'unknown key', suggestion(key, keysUnder(path, schema)));
  }
  if (issue?.code === 'invalid_union' && path[1] === 'checks')
    return new UsageError(
      where(dotted),
      'is neither false nor bounds',
      'write false, { for: 5m } or { warning: 1, critical: 2 }',
    );
  return new UsageError(dotted === '' ? where('the whole file') : where(dotted), expectation(issue));
}

const isInside = ({ code, path }: z.core.$ZodIssue): boolean => code === 'unrecognized_keys' || path.length > 0;

function expectation(issue: z.core.$ZodIssue | undefined): string {
  if (issue === undefined) return 'is not understood';
  if (issue.code === 'invalid_type') {
    if (/received undefined$/.test(issue.message)) return 'is missing';
    if (issue.expected === 'number') return 'is no number: write a number without a unit';
    if (issue.expected === 'boolean') return 'is neither true nor false: write true or false';
    return issue.expected === 'object' ? 'is no mapping: write keys and values below it' : `is no ${issue.expected}`;
  }
  if (issue.code === 'custom') return issue.message;
  if (issue.code === 'too_small') return `is below ${issue.minimum}: write a number from there on`;
  if (issue.code === 'invalid_value') {
    const words = issue.values.map(String);
    // Of many words the one that was meant helps more than all of them.
    const meant = words.length > 12 ? nearest(String(issue.input), words) : undefined;
    return `has an unknown value: ${meant === undefined ? `write ${words.join(', ')}` : `did you mean ${meant}?`}`;
  }
  return 'has a value that is not understood: write one text, or a list of texts';
}
