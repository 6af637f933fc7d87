import { lex } from './source-lexer.ts';

/** File contents by path, relative to the project root. */
export type Sources = Readonly<Record<string, string>>;

export type Violation = { readonly path: string; readonly problem: string };

/** The tools around the monitor. The `model` and `report` folders of each are layers of their own. */
const tools = ['actions', 'inspect', 'recovery'] as const;
const toolLayers = tools.flatMap((tool) => [tool, `${tool}/model`, `${tool}/report`]);

/** The background readers use `logs` and `inspect`, which use the rest of the collector. */
const collectors = ['collector', 'collector/background'] as const;

/** The layers that each layer can import, including types. Every layer can also import `util`. */
const allowedImports = {
  cli: [
    ...toolLayers,
    ...collectors,
    'daemon',
    'diagnostics',
    'logs',
    'loop',
    'model',
    'report',
    'system',
    'text',
    'ui',
  ],
  daemon: ['collector', 'loop', 'model', 'report', 'system', 'text'],
  ui: ['actions/model', 'model', 'text'],
  actions: ['actions/model', 'collector', 'diagnostics', 'model', 'system', 'text'],
  'actions/report': ['actions/model', 'model', 'report', 'text'],
  'actions/model': ['model'],
  recovery: ['recovery/model', 'collector', 'diagnostics', 'inspect', 'inspect/model', 'model', 'system', 'text'],
  'recovery/report': ['recovery/model', 'model', 'report', 'text'],
  'recovery/model': ['inspect/model', 'model'],
  diagnostics: [...collectors, 'inspect', 'inspect/model', 'logs', 'model', 'system', 'text'],
  'collector/background': ['collector', 'inspect', 'inspect/model', 'logs', 'model', 'system', 'text'],
  logs: ['collector', 'inspect', 'inspect/model', 'model', 'system', 'text'],
  inspect: ['inspect/model', 'collector', 'model', 'system', 'text'],
  'inspect/report': ['inspect/model', 'model', 'report', 'text'],
  'inspect/model': ['model'],
  loop: ['collector', 'model', 'system', 'text'],
  collector: ['model', 'system', 'text'],
  report: ['model', 'text'],
  model: [],
  system: [],
  text: [],
  util: [],
} as const satisfies Readonly<Record<string, readonly string[]>>;

type Layer = keyof typeof allowedImports;

/** A module imports only the modules before it. Files at the top of a layer count as its last module. */
const moduleOrder: Readonly<Partial<Record<Layer, readonly string[]>>> = {
  model: [
    'core',
    'sample',
    'history',
    'metrics',
    'view',
    'commands',
    'releases',
    'maintenance',
    'checks',
    'causes',
    'summary',
    'rules',
    'alerts',
    'timeline',
  ],
  collector: [
    'discovery',
    'transport',
    'etcd-files',
    'metrics',
    'recording',
    'peer-daemons',
    'kubernetes',
    'wal',
    'nodes',
    'keyspace',
    'host',
    'local-node',
    'poll',
  ],
  daemon: ['state', 'log', 'outputs', 'http', 'peers'],
  cli: ['process', 'options', 'run', 'commands'],
};

const screenPackages = new Set(['ink', 'ink-table', 'react']);
const screenLayers = new Set(['cli', 'ui']);
const clocks =
  /\bDate\s*\.\s*now\b|\bnew\s+Date\b(?!\s*\(\s*[^\s)])|(?<!\bnew\s+|[.\w$])Date\s*\(|\bhrtime\b|(?<![.\w$])performance\b(?!\s*\??:)/;
const maxLines = 400;
const maxFolderFiles = 30;

/** Finds forbidden imports between layers, files outside any layer, and UI libraries outside the UI. */
export function findForbiddenImports(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const layer = findLayer(path);
    if (layer === undefined) return [{ path, problem: 'is not in a known layer' }];
    return listImports(text).flatMap((specifier) => {
      const problem = checkImport(layer, path, specifier);
      return problem === undefined ? [] : [{ path, problem }];
    });
  });
}

/** Finds imports that violate the module order of a layer, and modules that the order does not list. */
export function findModuleOrderViolations(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const layer = findLayer(path);
    const order = layer && moduleOrder[layer];
    if (!order) return [];
    const module = findModule(path);
    if (module !== undefined && !order.includes(module))
      return [{ path, problem: `is in a module of ${layer} that the order does not list` }];
    const rank = (name: string | undefined) => (name === undefined ? order.length : order.indexOf(name));
    return listImports(text).flatMap((specifier) => {
      const target = resolve(path, specifier);
      if (target === undefined || findLayer(target) !== layer || rank(findModule(target)) <= rank(module)) return [];
      return [{ path, problem: `${module} imports ${findModule(target) ?? 'the top of the layer'}: ${specifier}` }];
    });
  });
}

/** Every model and `util` must not use a package, a built-in module or the clock. */
export function findImpureCode(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const layer = findLayer(path);
    if (layer !== 'util' && !layer?.endsWith('model')) return [];
    const foreign = listImports(text).filter((specifier) => !specifier.startsWith('.'));
    const clock = clocks.exec(lex(text).code)?.[0];
    return [
      ...foreign.map((specifier) => ({ path, problem: `${layer} imports ${specifier}` })),
      ...(clock === undefined ? [] : [{ path, problem: `${layer} reads the clock: ${clock}` }]),
    ];
  });
}

const proseField = String.raw`\b(?:headline|brief|sentence|summary|title|advice|why)\??`;
const proseSearch = new RegExp(
  String.raw`${proseField}\.(?:includes|startsWith|endsWith|replace|replaceAll|match|split|indexOf)\(|\.(?:test|exec)\([\w.?]*${proseField}\)`,
);

/** Text is output only: no code searches or edits a field that holds one of etcdoc's own sentences. */
export function findProseSearches(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const found = proseSearch.exec(lex(text).code)?.[0];
    return found === undefined ? [] : [{ path, problem: `searches or edits a message: ${found}` }];
  });
}

/** Reports each import cycle once, at its alphabetically first file. Type imports count. */
export function findImportCycles(sources: Sources): Violation[] {
  return findCycles(buildImportGraph(sources, (path) => path));
}

/** What each folder outside `src` can import besides itself and `src`. The most specific folder applies. */
const supportImports: readonly (readonly [folder: string, allowed: readonly string[]])[] = [
  // The build runs without the lab, in an image or from a git URL. Only the lab's program builder calls it.
  ['scripts/build/', ['scripts/']],
  ['lab/program/', ['lab/', 'scripts/build/']],
  ['lab/', ['lab/']],
  ['scripts/', ['scripts/', 'lab/']],
  // These folders hold the tests of scripts.
  ['test/scripts/', ['test/', 'lab/', 'scripts/']],
  ['test/packaging/', ['test/', 'lab/', 'scripts/build/', 'scripts/package/']],
  ['test/manifests/', ['test/', 'lab/', 'scripts/manifests/']],
  ['test/', ['test/', 'lab/']],
];

/** `test` and `scripts` share code only through `lab`. */
export function findSupportImports(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const [, allowed = []] = supportImports.find(([folder]) => path.startsWith(folder)) ?? [];
    return listImports(text)
      .flatMap((specifier) => resolve(path, specifier) ?? [])
      .filter((target) => /^(lab|scripts|test)\//.test(target) && !allowed.some((folder) => target.startsWith(folder)))
      .map((target) => ({ path, problem: `imports ${target}` }));
  });
}

/** A longer list of files no longer shows what a folder is for. */
export function findLargeFolders(sources: Sources): Violation[] {
  const folders = Map.groupBy(Object.keys(sources), (path) => path.slice(0, path.lastIndexOf('/')));
  return [...folders]
    .filter(([, files]) => files.length > maxFolderFiles)
    .map(([path, files]) => ({ path, problem: `has ${files.length} files, but the limit is ${maxFolderFiles}` }));
}

/** Finds import cycles among the folders of scripts/. An entry point, which nothing imports, can use any of them. */
export function findScriptCycles(sources: Sources): Violation[] {
  const imported = new Set([...buildImportGraph(sources, (path) => path).values()].flatMap((paths) => [...paths]));
  const graph = buildImportGraph(sources, (path) => (imported.has(path) ? path.split('/', 2).join('/') : path));
  for (const [folder, targets] of graph) targets.delete(folder);
  return findCycles(graph);
}

type ImportGraph = ReadonlyMap<string, Set<string>>;

function buildImportGraph(sources: Sources, pickNode: (path: string) => string): ImportGraph {
  const graph = new Map<string, Set<string>>();
  for (const [path, text] of Object.entries(sources)) {
    const imported = graph.get(pickNode(path)) ?? new Set();
    graph.set(pickNode(path), imported);
    for (const specifier of listImports(text)) {
      const target = resolve(path, specifier);
      if (target !== undefined && target in sources) imported.add(pickNode(target));
    }
  }
  return graph;
}

function findCycles(graph: ImportGraph): Violation[] {
  const found = new Map<string, Violation>();
  const done = new Set<string>();
  const visit = (path: string, trail: readonly string[]): void => {
    const start = trail.indexOf(path);
    if (start >= 0) {
      const cycle = trail.slice(start);
      const first = cycle.toSorted()[0] ?? path;
      const turn = cycle.indexOf(first);
      const shown = [...cycle.slice(turn), ...cycle.slice(0, turn), first].join(' -> ');
      found.set(shown, { path: first, problem: `imports itself: ${shown}` });
    }
    if (start >= 0 || done.has(path)) return;
    for (const target of graph.get(path) ?? []) visit(target, [...trail, path]);
    done.add(path);
  };
  for (const path of graph.keys()) visit(path, []);
  return [...found.values()];
}

/** Generated files are exempt from the line limit. */
export function findLongFiles(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    if (path.endsWith('_pb.ts')) return [];
    const lines = text.split('\n').length - (text.endsWith('\n') ? 1 : 0);
    return lines > maxLines ? [{ path, problem: `has ${lines} lines, but the limit is ${maxLines}` }] : [];
  });
}

/** Export names are unique, so that a search for a name finds one definition. */
export function findDuplicateExports(sources: Sources): Violation[] {
  const declaration = /^export (?:async )?(?:function\*?|const|let|class|type|interface) (\w+)/gm;
  const firstPaths = new Map<string, string>();
  const written = Object.entries(sources).filter(([path]) => !path.endsWith('_pb.ts'));
  return written.flatMap(([path, text]) =>
    [...text.matchAll(declaration)].flatMap(([, name = '']) => {
      const firstPath = firstPaths.get(name) ?? path;
      firstPaths.set(name, firstPath);
      return firstPath === path ? [] : [{ path, problem: `exports ${name}, and so does ${firstPath}` }];
    }),
  );
}

function checkImport(layer: Layer, path: string, specifier: string): string | undefined {
  const target = resolve(path, specifier);
  if (target === undefined) {
    const name = parsePackageName(specifier);
    return screenPackages.has(name) && !screenLayers.has(layer)
      ? `${layer} imports the screen library ${name}`
      : undefined;
  }
  // The replacements for Ink's modules import Ink's own types.
  if (path.startsWith('src/ui/ink/') && target.startsWith('node_modules/ink/')) return undefined;
  if (!target.startsWith('src/')) return layer === 'cli' ? undefined : `imports ${target}, outside src`;
  const other = findLayer(target);
  if ([layer, 'util', ...allowedImports[layer]].includes(other ?? '')) return undefined;
  return `${layer} imports ${other ?? 'an unknown layer'}: ${specifier}`;
}

function findLayer(path: string): Layer | undefined {
  const [, top, folder] = /^src\/([^/]+)\/(?:([^/]+)\/)?/.exec(path) ?? [];
  return [`${top}/${folder}`, top].find((name): name is Layer => Object.hasOwn(allowedImports, name ?? ''));
}

/** A module is a folder directly below a layer. Returns undefined for a file at the top of a layer. */
function findModule(path: string): string | undefined {
  return /^src\/[^/]+\/([^/]+)\//.exec(path)?.[1];
}

function parsePackageName(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

/** Resolves a relative import from the project root. Returns undefined for packages and built-in modules. */
function resolve(path: string, specifier: string): string | undefined {
  return specifier.startsWith('.') ? new URL(specifier, `file:///${path}`).pathname.slice(1) : undefined;
}

/** Cached, because every rule needs the imports of every file. */
const importsByText = new Map<string, string[]>();

/** Lists static, type and dynamic imports, re-exports and `require()` calls. */
export function listImports(text: string): string[] {
  const cached = importsByText.get(text);
  if (cached !== undefined) return cached;
  const { code, strings } = lex(text);
  const reference =
    /(?<![.\w$])(?:(?:import|export)\b[^;'"`=()]*?\bfrom\s*|import\s*|(?:import|require)\s*\(\s*)"(\d+)"/g;
  const imports = [...code.matchAll(reference)].map((match) => strings[Number(match[1])] ?? '');
  importsByText.set(text, imports);
  return imports;
}
