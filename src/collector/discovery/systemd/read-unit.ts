import { type HostFiles, isThere } from '../host-files.ts';
import { matchingFiles } from '../matching-files.ts';
import { commandWords } from './command-words.ts';
import { readEnvironmentFile } from './environment-file.ts';
import { specifiersOf, withSpecifiers } from './specifiers.ts';
import { unitFilesOf } from './unit-files.ts';
import { assignmentsIn } from './unit-text.ts';
import { unitWords } from './unit-words.ts';

/** A service: the command line that it starts (variables replaced) and its environment. */
export type SystemdUnit = {
  readonly path: string;
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The directory in which the command is started. */
  readonly directory: string;
  /** The environment files that were read. */
  readonly environmentFiles: readonly string[];
  /** The first environment file that the unit cannot do without and that is not there, as it is written. */
  readonly missing?: string | undefined;
  /** The first file that we may not read. */
  readonly denied?: string | undefined;
};

/** The service of this name with its drop-in files; undefined when the host has none, or when it is masked. */
export function readUnit(host: HostFiles, asked: string): SystemdUnit | undefined {
  const unit = unitFilesOf(host, asked);
  if (unit === undefined) return undefined;
  const { name, path, dropIns } = unit;
  const denied: string[] = [];
  const textsOf = (paths: readonly string[]) =>
    paths.flatMap((file) => {
      const read = host.read(file);
      if (read.state === 'denied') denied.push(file);
      return read.state === 'text' ? [{ file, text: read.text }] : [];
    });
  const settings = serviceSettings(textsOf([path, ...dropIns]).map(({ text }) => text));
  const specifiers = specifiersOf(host, name, path);
  const replaced = (text: string) => withSpecifiers(text, specifiers) ?? [];
  const valuesOf = (key: string) => settings.get(key) ?? [];

  const given = valuesOf('Environment')
    .flatMap((value) => unitWords(value, true))
    .flatMap(replaced)
    .flatMap(variableIn);
  const filesOf = (value: string) =>
    [replaced(value.replace(/^-/, ''))].flat().flatMap((pattern) => matchingFiles(host, pattern));
  const files = valuesOf('EnvironmentFile').flatMap(filesOf);
  const read = textsOf(files);
  const variables = [...given, ...read.map(({ text }) => readEnvironmentFile(text))];
  const environment = Object.assign({}, ...variables) as Record<string, string>;
  const directory = valuesOf('WorkingDirectory').flatMap(replaced).at(-1)?.replace(/^-/, '');
  return {
    path,
    words: commandWords(valuesOf('ExecStart').at(-1) ?? '', { replaced, environment }),
    environment,
    directory: directory?.startsWith('/') ? directory : '/',
    environmentFiles: read.map(({ file }) => file),
    missing: valuesOf('EnvironmentFile').find(
      (value) => !value.startsWith('-') && !filesOf(value).some((file) => isThere(host, file)),
    ),
    denied: denied[0],
  };
}

/** The values of each key in `[Service]`. An empty value removes those before it. */
function serviceSettings(texts: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const settings = new Map<string, readonly string[]>();
  for (const { section, key, value } of texts.flatMap(assignmentsIn))
    if (section === 'Service') settings.set(key, value === '' ? [] : [...(settings.get(key) ?? []), value]);
  return settings;
}

function variableIn(word: string): Record<string, string>[] {
  const [, name, value = ''] = /^([A-Za-z_]\w*)=([\s\S]*)$/.exec(word) ?? [];
  return name === undefined ? [] : [{ [name]: value }];
}
