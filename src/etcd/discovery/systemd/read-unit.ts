import { hostname } from 'node:os';
import { existsOnHost, globHostFiles, type HostFiles } from '../host-files.ts';
import { canSeePath, type Visibility } from '../visibility.ts';
import { parseExecStart, parseUnitAssignments, parseUnitEnvFile, splitUnitValue } from './unit-syntax.ts';

/** A service's expanded command line and its environment. */
export type SystemdUnit = {
  readonly name: string;
  readonly path: string;
  /** The unit and its drop-ins. */
  readonly files: readonly string[];
  /** The effective `ExecStart=` as written, and the file that has it. */
  readonly execStart: { readonly line: string; readonly file: string };
  /** Lowest priority first. */
  readonly variableSources: readonly VariableSource[];
  readonly args: readonly string[];
  /** The absolute paths of the programs that run before and at the start, and of a script that a shell runs. */
  readonly programs: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingDir: string;
  /** A name or uid. Undefined for root, and for a dynamic user, to whom systemd hands the state directory. */
  readonly user?: string | undefined;
  /** The environment files that were read. */
  readonly environmentFiles: readonly string[];
  /** The first required environment file that does not exist. */
  readonly missingFile?: string | undefined;
  /** The first file that we lack permission to read. */
  readonly deniedFile?: string | undefined;
  /** A value still has a specifier, such as `%d`, that only systemd can expand. */
  readonly hasUnknownSpecifier: boolean;
};

/** Variables and the file that sets them. Unlike a unit, an environment file is read again at each start. */
export type VariableSource = {
  readonly file: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly isEnvFile: boolean;
};

/** Whether the installed units are visible, so that one which is not found does not exist. */
export const canSeeUnits = (host: HostFiles, visibility: Visibility): boolean =>
  ['/etc', '/usr/lib', '/usr/local/lib'].every((root) => canSeePath(visibility, host.path(`${root}/systemd/system`)));

/** Whether the unit has a link such as `systemctl enable` creates. The link can be dangling. */
export const hasInstallLink = (host: HostFiles, name: string): boolean =>
  unitDirs.some((root) =>
    host
      .list(root)
      .some((entry) => /\.(?:wants|requires|upholds)$/.test(entry) && host.hasEntry(`${root}/${entry}`, name)),
  );

/** Whether systemd refuses to start the unit. */
export function isUnitMasked(host: HostFiles, name: string): boolean {
  const [path] = listUnitPaths(host, name);
  return path !== undefined && isMasked(host, path);
}

/** Reads a service and its drop-ins. For a masked one, it reads the file that the mask hides. */
export function readUnit(host: HostFiles, requestedName: string, withDropIns = true): SystemdUnit | undefined {
  const unit = findUnitFiles(host, requestedName);
  if (unit === undefined) return undefined;
  const { name, path } = unit;
  const dropIns = withDropIns ? unit.dropIns : [];
  const denied: string[] = [];
  const readFiles = (paths: readonly string[]) =>
    paths.flatMap((file) => {
      const read = host.read(file);
      if (read.state === 'denied') denied.push(file);
      return read.state === 'text' ? [{ file, text: read.text }] : [];
    });
  const settings = parseServiceSection(readFiles([path, ...dropIns]));
  const specifiers = createSpecifiers(host, name, path);
  let hasUnknownSpecifier = false;
  const expand = (text: string) =>
    text.replace(/%([%A-Za-z])/g, (whole, letter: string) => {
      const value = specifiers(letter);
      hasUnknownSpecifier ||= value === undefined;
      return value ?? whole;
    });
  const getValues = (key: string) => settings.get(key)?.map(({ value }) => value) ?? [];

  const inlineSources = (settings.get('Environment') ?? []).flatMap(({ file, value }) =>
    splitUnitValue(value, { isStrict: true })
      .map(expand)
      .flatMap(parseVariable)
      .map((variables) => ({ file, variables, isEnvFile: false })),
  );
  const expandFiles = (value: string) => globHostFiles(host, expand(value.replace(/^-/, '')));
  const files = getValues('EnvironmentFile').flatMap(expandFiles);
  const read = readFiles(files);
  const fileSources = read.map(({ file, text }) => ({ file, variables: parseUnitEnvFile(text), isEnvFile: true }));
  const variableSources = [...inlineSources, ...fileSources];
  const environment = Object.assign({}, ...variableSources.map(({ variables }) => variables)) as Record<string, string>;
  const { value: line = '', file = path } = settings.get('ExecStart')?.at(-1) ?? {};
  const directory = getValues('WorkingDirectory').map(expand).at(-1)?.replace(/^-/, '');
  const parse = (command: string) => parseExecStart(command, { expand, environment });
  return {
    name,
    path,
    files: [path, ...dropIns],
    execStart: { line, file },
    variableSources,
    args: parse(line),
    programs: [...getValues('ExecStartPre'), line].flatMap((command) => listPrograms(parse(command))),
    environment,
    workingDir: directory?.startsWith('/') ? directory : '/',
    user: getValues('DynamicUser').length > 0 ? undefined : getValues('User').map(expand).at(-1),
    environmentFiles: read.map(({ file }) => file),
    missingFile: getValues('EnvironmentFile')
      .map(expand)
      .find((value) => !value.startsWith('-') && !expandFiles(value).some((file) => existsOnHost(host, file))),
    deniedFile: denied[0],
    hasUnknownSpecifier,
  };
}

function listPrograms(args: readonly string[]): readonly string[] {
  const [program = '', script = ''] = args[0] === 'exec' ? args.slice(1) : args;
  return [program, /(?:^|\/)(?:ba|da)?sh$/.test(program) ? script : ''].filter((path) => path.startsWith('/'));
}

/** Collects the values of each key in `[Service]`. An empty value resets the list. */
function parseServiceSection(files: readonly { readonly file: string; readonly text: string }[]) {
  const settings = new Map<string, readonly { readonly file: string; readonly value: string }[]>();
  for (const { file, text } of files)
    for (const { section, key, value } of parseUnitAssignments(text))
      if (section === 'Service') settings.set(key, value === '' ? [] : [...(settings.get(key) ?? []), { file, value }]);
  return settings;
}

function parseVariable(word: string): Record<string, string>[] {
  const [, name, value = ''] = /^([A-Za-z_]\w*)=([\s\S]*)$/.exec(word) ?? [];
  return name === undefined ? [] : [{ [name]: value }];
}

/** systemd's unit search path, highest priority first. */
const unitDirs = [
  '/etc/systemd/system.control',
  '/run/systemd/system.control',
  '/run/systemd/transient',
  '/run/systemd/generator.early',
  '/etc/systemd/system',
  '/run/systemd/system',
  '/run/systemd/generator',
  '/usr/local/lib/systemd/system',
  '/usr/lib/systemd/system',
  '/lib/systemd/system',
  '/run/systemd/generator.late',
] as const;

type UnitFiles = {
  /** The canonical name, which differs from the requested one for an alias. */
  readonly name: string;
  readonly path: string;
  /** In the order in which they are applied. */
  readonly dropIns: readonly string[];
};

function findUnitFiles(host: HostFiles, requestedName: string): UnitFiles | undefined {
  const template = toTemplateName(requestedName);
  const path = findUnitPath(host, requestedName) ?? (template && findUnitPath(host, template));
  if (path === undefined) return undefined;
  const name = resolveAlias(host, path) ?? requestedName;
  const names = [...new Set([name, requestedName])];
  const suffix = name.slice(name.lastIndexOf('.') + 1);
  const searched = [
    ...names.flatMap((alias) =>
      unitDirs.flatMap((directory) => listDropInNames(alias).map((stem) => `${directory}/${stem}.d`)),
    ),
    ...unitDirs.map((directory) => `${directory}/${suffix}.d`),
  ];
  // A drop-in hides lower-priority ones of the same name, even if it is empty.
  const byName = new Map<string, string>();
  for (const directory of searched)
    for (const file of host.list(directory))
      if (file.endsWith('.conf') && !byName.has(file)) byName.set(file, `${directory}/${file}`);
  const dropIns = [...byName].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, file]) => file);
  return { name, path, dropIns: dropIns.filter((file) => !isMasked(host, file)) };
}

const listUnitPaths = (host: HostFiles, name: string): IteratorObject<string> =>
  unitDirs
    .values()
    .filter((directory) => host.hasEntry(directory, name))
    .map((directory) => `${directory}/${name}`);

const findUnitPath = (host: HostFiles, name: string): string | undefined =>
  listUnitPaths(host, name).find((file) => !isMasked(host, file));

/** Maps `etcd@a.service` to `etcd@.service`. */
const toTemplateName = (name: string): string | undefined =>
  /@./.test(name) ? name.replace(/@.*\./, '@.') : undefined;

const isMasked = (host: HostFiles, path: string): boolean =>
  host.readLink(path) === '/dev/null' || host.text(path) === '';

/** Returns the unit that this file links to, or undefined if it is not a symlink into the search path. */
function resolveAlias(host: HostFiles, path: string): string | undefined {
  const [, directory, name] = /^(.*)\/([^/]+)$/.exec(host.readLink(path) ?? '') ?? [];
  const isUnit =
    directory !== undefined && (directory === '' || unitDirs.some((unitDir) => directory.endsWith(unitDir)));
  return isUnit && !name?.includes('@.') ? name : undefined;
}

/** Lists the names whose drop-ins apply: `a-b.service`, its template if it is an instance, and `a-.service`. */
function listDropInNames(name: string): string[] {
  const [, prefix = '', instance = '', suffix = ''] = /^([^@]*)(@.*)?(\.\w+)$/.exec(name) ?? [];
  const parts = prefix.split('-');
  const shorter = parts.slice(1).map((_, index) => `${parts.slice(0, parts.length - 1 - index).join('-')}-${suffix}`);
  return [name, ...(instance.length > 1 ? [`${prefix}@${suffix}`] : []), ...shorter];
}

/** Resolves a systemd specifier such as `%n` by its letter. Returns undefined for an unsupported one. */
type Specifiers = (letter: string) => string | undefined;

/** The values are those of the system manager, not of a user manager. */
function createSpecifiers(host: HostFiles, name: string, path: string): Specifiers {
  const stem = name.replace(/\.\w+$/, '');
  const [prefix = '', ...rest] = stem.split('@');
  const instance = rest.join('@');
  const last = prefix.slice(prefix.lastIndexOf('-') + 1);
  const readHostnameFile = () => host.text('/etc/hostname')?.replace(/^\s*#.*$/gm, '');
  const readHostname = () => (host.root === '/' ? hostname() : readHostnameFile()?.trim()) || undefined;
  const osReleaseField = (key: string) => () =>
    new RegExp(`^${key}=["']?(.*?)["']?$`, 'm').exec(host.text('/etc/os-release') ?? '')?.[1] ?? '';
  const values: Readonly<Record<string, string | (() => string | undefined)>> = {
    '%': '%',
    n: name,
    N: stem,
    p: prefix,
    P: unescapeName(prefix),
    i: instance,
    I: unescapeName(instance),
    j: last,
    J: unescapeName(last),
    f: `/${unescapeName(instance || prefix).replace(/^\//, '')}`,
    H: readHostname,
    l: () => readHostname()?.split('.')[0],
    m: () => host.text('/etc/machine-id')?.trim(),
    v: () => host.text('/proc/sys/kernel/osrelease')?.trim(),
    y: path,
    Y: path.slice(0, path.lastIndexOf('/')),
    b: () => host.text('/proc/sys/kernel/random/boot_id')?.trim().replaceAll('-', ''),
    A: osReleaseField('IMAGE_VERSION'),
    B: osReleaseField('BUILD_ID'),
    M: osReleaseField('IMAGE_ID'),
    W: osReleaseField('VARIANT_ID'),
    o: osReleaseField('ID'),
    w: osReleaseField('VERSION_ID'),
    C: '/var/cache',
    E: '/etc',
    L: '/var/log',
    S: '/var/lib',
    T: '/tmp',
    V: '/var/tmp',
    t: '/run',
    h: '/root',
    u: 'root',
    U: '0',
    g: 'root',
    G: '0',
  };
  return (letter) => {
    const value = Object.hasOwn(values, letter) ? values[letter] : undefined;
    return typeof value === 'function' ? value() : value;
  };
}

/** In unit names, `-` encodes a slash and `\x2d` a byte. */
function unescapeName(name: string): string {
  const bytes = name
    .replaceAll('-', '/')
    .replace(/\\x([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(bytes, 'latin1').toString();
}
