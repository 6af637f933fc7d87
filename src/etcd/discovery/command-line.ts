import { getOwn } from '../../util/json.ts';

/** Unlike other flags of etcd and the API server, these add up when they are repeated. */
const listFlags = ['feature-gates', 'etcd-servers'];

/** Parses `--a=b`, `--a b` and a bare `--a` (as `true`), keyed without the dashes. The last one wins, as in Go. */
export function readFlags(args: readonly string[]): Record<string, string> {
  const flags: Record<string, string> = {};
  for (const [index, arg] of args.entries()) {
    const match = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(arg);
    const name = match?.[1];
    if (name === undefined) continue;
    const next = args[index + 1];
    const value = match?.[2] ?? (next === undefined || next.startsWith('-') ? 'true' : next);
    flags[name] = listFlags.includes(name) && flags[name] ? `${flags[name]},${value}` : value;
  }
  return flags;
}

/** Splits a command line into arguments and removes their quotes. Nothing is expanded. */
export function splitCommandLine(line: string): string[] {
  const args = line.match(/(?:[^\s"']|"(?:[^"\\]|\\.)*"|'[^']*')+/g) ?? [];
  return args.map((arg) => arg.replace(/"((?:[^"\\]|\\.)*)"|'([^']*)'/g, (_, double, single) => double ?? single));
}

/**
 * Parses a systemd or shell environment file without running a shell. Ignores `export`, removes quotes, expands `$NAME`
 * from earlier variables, and skips values that need command substitution.
 */
export function parseShellVariables(text: string): Record<string, string> {
  const values: Record<string, string> = {};
  for (const line of text.replace(/\\\r?\n/g, '').split(/\r?\n|\r/)) {
    const match = /^\s*(?:export\s+)?([A-Za-z_]\w*)=(.*)$/.exec(line);
    const name = match?.[1];
    if (name === undefined) continue;
    const value = parseValue((match?.[2] ?? '').trim(), values);
    if (value !== undefined) values[name] = value;
  }
  return values;
}

function parseValue(text: string, variables: Readonly<Record<string, string>>): string | undefined {
  const single = /^'([^']*)'/.exec(text);
  if (single) return single[1];
  const double = /^"((?:[^"\\]|\\.)*)"/.exec(text);
  const plain = double ? (double[1] ?? '').replace(/\\(["\\$`])/g, '$1') : text.replace(/\s+#.*$/, '').trim();
  if (/\$\(|`/.test(plain)) return undefined;
  return plain.replace(/\$(?:\{(\w+)\}|(\w+))/g, (match, braced, bare) => getOwn(variables, braced ?? bare) ?? match);
}
