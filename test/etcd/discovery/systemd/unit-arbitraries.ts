import * as fc from 'fast-check';

/** The files of a systemd service. Drop-ins are keyed by `directory/name`, and environment files by name. */
export type UnitFiles = {
  readonly unit: string;
  readonly dropIns: Readonly<Record<string, string>>;
  readonly environmentFiles: Readonly<Record<string, string>>;
};

/** Fragments of a setting's value: plain text, quotes, escapes, specifiers, variables and line continuations. */
const valueFragments = [
  ...['a', 'b-c', '--flag=', ' ', '  ', '"', "'", '"x y"', "'x y'", '\\\\', '\\"', '\\s', '\\x41', '\\101', '\\q'],
  ...['%n', '%i', '%j', '%f', '%y', '%Y', '%E', '%S', '%C', '%L', '%t', '%T', '%h', '%u', '%U', '%g', '%G'],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: this is systemd's variable syntax
  ...['%p', '%N', '%%', '$A', '${A}', '${NONE}', '$$', ' $A ', ' $B ', ' \\; ', '#'],
  ...[' \\\n', '\\\n  # no comment ends it \\\n', '\\\n\n', '\\\n; ignored\n', '\t'],
];
const joinFragments = (fragments: readonly string[], maxLength: number) =>
  fc.array(fc.constantFrom(...fragments), { maxLength }).map((picked) => picked.join(''));

const assignment = fc.oneof(
  joinFragments(valueFragments, 8).map((words) => `ExecStart=\nExecStart=PROGRAM ${words}`),
  joinFragments(valueFragments, 5).map((words) => `Environment=A=1${words}`),
  joinFragments(valueFragments, 5).map((words) => `Environment = "B=${words}"`),
  fc.constantFrom('Environment=', 'EnvironmentFile=', 'EnvironmentFile=-FILES/%p-*.env', 'EnvironmentFile=-FILES/none'),
  fc.constantFrom('# ExecStart=never \\', '; Environment=A=never', '[Unit]\nEnvironment=A=never\n[Service]', ''),
);
const section = fc.array(assignment, { maxLength: 4 }).map((lines) => `[Service]\n${lines.join('\n')}\n`);

const environmentFragments = [
  'A=',
  'B=',
  ' B = ',
  'export A=',
  'x',
  ' y ',
  '"',
  "'",
  '\\',
  '\\"',
  '$A',
  '#',
  ';',
  '\n',
  '\n',
  '\n',
  '\t',
];

/** Generates service files with both common and malformed syntax. */
export const arbitraryUnitFiles: fc.Arbitrary<UnitFiles> = fc.record({
  unit: section.map((extra) => `[Service]\nExecStart=PROGRAM first\n${extra}`),
  dropIns: fc.dictionary(
    fc.constantFrom('etc/10-a.conf', 'run/10-a.conf', 'run/50-b.conf', 'etc/90-c.conf', 'run/20-d.txt'),
    fc.oneof(section, fc.constant('')),
    { maxKeys: 3 },
  ),
  environmentFiles: fc.dictionary(fc.constantFrom('1.env', '2.env', '3.txt'), joinFragments(environmentFragments, 14), {
    maxKeys: 2,
  }),
});
