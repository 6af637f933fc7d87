import { lex } from './source-lexer.ts';

/** The text of each file under its path from the project's root. */
export type Sources = Readonly<Record<string, string>>;

/** One broken rule: where, and what is wrong there. */
export type Violation = { readonly path: string; readonly problem: string };

/** The arrows: which other folders of src a folder may import, types included. */
const arrows = {
  cli: ['actions', 'collector', 'daemon', 'diagnostics', 'inspect', 'loop', 'model', 'report', 'system', 'text', 'ui'],
  daemon: ['collector', 'loop', 'model', 'report', 'system', 'text'],
  actions: ['collector', 'diagnostics', 'model', 'system', 'text'],
  diagnostics: ['collector', 'inspect', 'model', 'system', 'text'],
  inspect: ['collector', 'model', 'system', 'text'],
  loop: ['collector', 'model', 'system', 'text'],
  collector: ['model', 'system', 'text'],
  report: ['model', 'text'],
  ui: ['model', 'text'],
  model: [],
  system: [],
  text: [],
} as const satisfies Readonly<Record<string, readonly string[]>>;

type Layer = keyof typeof arrows;

/** The rooms inside a folder: each may import those before it; files beside the rooms may import all of them, and no room imports these. */
const rooms: Readonly<Partial<Record<Layer, readonly string[]>>> = {
  model: [
    'basics',
    'sample',
    'history',
    'metrics',
    'view',
    'commands',
    'checks',
    'maintenance',
    'causes',
    'summary',
    'rules',
    'alerts',
    'happenings',
    'actions',
    'files',
  ],
  collector: [
    'discovery',
    'wire',
    'etcd-files',
    'metrics',
    'recording',
    'peer-daemons',
    'write-log',
    'nodes',
    'host',
    'poll',
  ],
  daemon: ['state', 'log', 'outputs', 'http', 'peers'],
  cli: ['process', 'options', 'run', 'commands'],
};

const screenPackages = new Set(['ink', 'ink-table', 'react']);
const screenLayers = new Set(['cli', 'ui']);
const clocks =
  /\bDate\s*\.\s*now\b|\bnew\s+Date\b(?!\s*\(\s*[^\s)])|(?<!\bnew\s+|[.\w$])Date\s*\(|\bhrtime\b|(?<![.\w$])performance\b(?!\s*\??:)/;
const longest = 250;

/** Imports between folders that the arrows do not allow, files outside every folder, and screen libraries outside the screen. */
export function forbiddenImports(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const layer = layerOf(path);
    if (layer === undefined) return [{ path, problem: 'lies in no folder that the architecture knows' }];
    return importsOf(text).flatMap((specifier) => {
      const problem = problemOfImport(layer, path, specifier);
      return problem === undefined ? [] : [{ path, problem }];
    });
  });
}

/** Imports inside a folder against the order of its rooms, and rooms that have no place in it. */
export function roomsOutOfOrder(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const layer = layerOf(path);
    const order = layer && rooms[layer];
    if (!order) return [];
    const room = roomOf(path);
    if (room !== undefined && !order.includes(room))
      return [{ path, problem: `lies in a room of ${layer} that has no place in the order` }];
    const rank = (name: string | undefined) => (name === undefined ? order.length : order.indexOf(name));
    return importsOf(text).flatMap((specifier) => {
      const target = resolve(path, specifier);
      if (target === undefined || layerOf(target) !== layer || rank(roomOf(target)) <= rank(room)) return [];
      return [{ path, problem: `${room} imports ${roomOf(target) ?? 'what stands beside the rooms'}: ${specifier}` }];
    });
  });
}

/** What makes the model impure: a package, a builtin or a clock. */
export function impureModel(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    if (layerOf(path) !== 'model') return [];
    const foreign = importsOf(text).filter((specifier) => !specifier.startsWith('.'));
    const clock = clocks.exec(lex(text).code)?.[0];
    return [
      ...foreign.map((specifier) => ({ path, problem: `the model imports ${specifier}` })),
      ...(clock === undefined ? [] : [{ path, problem: `the model asks the clock: ${clock}` }]),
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

/** Circles of imports, type imports included; each once, at its first file by name. */
export function importCycles(sources: Sources): Violation[] {
  return findCycles(buildImportGraph(sources, (path) => path));
}

/** Import cycles among the entries of scripts/. A folder counts as one entry, and so does a top-level file. */
export function findScriptCycles(sources: Sources): Violation[] {
  const graph = buildImportGraph(sources, (path) => path.split('/', 2).join('/'));
  for (const [entry, imported] of graph) imported.delete(entry);
  return findCycles(graph);
}

type ImportGraph = ReadonlyMap<string, Set<string>>;

function buildImportGraph(sources: Sources, pickNode: (path: string) => string): ImportGraph {
  const graph = new Map<string, Set<string>>();
  for (const [path, text] of Object.entries(sources)) {
    const imported = graph.get(pickNode(path)) ?? new Set();
    graph.set(pickNode(path), imported);
    for (const specifier of importsOf(text)) {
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
      const circle = trail.slice(start);
      const first = circle.toSorted()[0] ?? path;
      const turn = circle.indexOf(first);
      const shown = [...circle.slice(turn), ...circle.slice(0, turn), first].join(' -> ');
      found.set(shown, { path: first, problem: `imports itself: ${shown}` });
    }
    if (start >= 0 || done.has(path)) return;
    for (const target of graph.get(path) ?? []) visit(target, [...trail, path]);
    done.add(path);
  };
  for (const path of graph.keys()) visit(path, []);
  return [...found.values()];
}

/** Files of more lines than one reads at once; generated ones aside. */
export function longFiles(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    if (path.endsWith('_pb.ts')) return [];
    const lines = text.split('\n').length - (text.endsWith('\n') ? 1 : 0);
    return lines > longest ? [{ path, problem: `has ${lines} lines, ${longest} are the limit` }] : [];
  });
}

function problemOfImport(layer: Layer, path: string, specifier: string): string | undefined {
  const target = resolve(path, specifier);
  if (target === undefined) {
    const name = packageOf(specifier);
    return screenPackages.has(name) && !screenLayers.has(layer)
      ? `${layer} imports the screen library ${name}`
      : undefined;
  }
  // What stands in place of parts of Ink takes their types from Ink itself.
  if (path.startsWith('src/ui/ink/') && target.startsWith('node_modules/ink/')) return undefined;
  if (!target.startsWith('src/')) return layer === 'cli' ? undefined : `imports ${target}, outside src`;
  const other = layerOf(target);
  if (other === layer || (other !== undefined && (arrows[layer] as readonly Layer[]).includes(other))) return undefined;
  return `${layer} imports ${other ?? 'no known folder'}: ${specifier}`;
}

function layerOf(path: string): Layer | undefined {
  const name = /^src\/([^/]+)\//.exec(path)?.[1];
  return name !== undefined && Object.hasOwn(arrows, name) ? (name as Layer) : undefined;
}

/** The room of a file, which is the folder below its layer; undefined for a file that lies beside the rooms. */
function roomOf(path: string): string | undefined {
  return /^src\/[^/]+\/([^/]+)\//.exec(path)?.[1];
}

function packageOf(specifier: string): string {
  return specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
}

/** The file a relative import means, from the project's root; undefined for packages and builtins. */
function resolve(path: string, specifier: string): string | undefined {
  return specifier.startsWith('.') ? new URL(specifier, `file:///${path}`).pathname.slice(1) : undefined;
}

/** Every rule asks for the imports of every file. */
const importsByText = new Map<string, string[]>();

/** What a file imports or re-exports: statically, as types, by `import()` and by `require()`. */
export function importsOf(text: string): string[] {
  const cached = importsByText.get(text);
  if (cached !== undefined) return cached;
  const { code, strings } = lex(text);
  const reference =
    /(?<![.\w$])(?:(?:import|export)\b[^;'"`=()]*?\bfrom\s*|import\s*|(?:import|require)\s*\(\s*)"(\d+)"/g;
  const imports = [...code.matchAll(reference)].map((match) => strings[Number(match[1])] ?? '');
  importsByText.set(text, imports);
  return imports;
}
