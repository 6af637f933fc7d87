import { lex } from './source-lexer.ts';

/** File contents by path, relative to the project root. */
export type Sources = Readonly<Record<string, string>>;

export type Violation = { readonly path: string; readonly problem: string };

/** The folders of `src`. Each imports only those after it, including their types. */
export const folderOrder: readonly string[] = [
  'cli',
  'daemon',
  'tools',
  'loop',
  'ui',
  'collector',
  'report',
  'logs',
  'etcd',
  'model',
  'system',
  'text',
  'util',
];

/** The subfolders of a folder. Each imports only those after it, and the files beside them can import all. */
const subfolderOrder: Readonly<Record<string, readonly string[]>> = {
  cli: ['commands', 'run', 'options', 'process'],
  daemon: ['peers', 'http', 'outputs', 'log', 'state'],
  tools: ['actions', 'recovery', 'diagnostics', 'inspect'],
  collector: ['background', 'poll', 'local-node', 'nodes', 'peer-daemons', 'recording'],
  etcd: ['data-history', 'host', 'keyspace', 'wal', 'kubernetes', 'metrics', 'files', 'transport', 'discovery'],
  model: [
    'timeline',
    'alerts',
    'rules',
    'summary',
    'causes',
    'checks',
    // Gates and plans cannot read the checks, so that muting an alert cannot allow an unsafe action.
    'actions',
    'maintenance',
    'releases',
    'commands',
    'view',
    'metrics',
    'history',
    'stored',
    'sample',
    'core',
  ],
};

/** Pure code imports only pure code. Output code also imports other output code, but nothing that does I/O. */
const pureCode = /^src\/(?:util|model|tools\/[^/]+\/model)\//;
const outputCode = /^src\/(?:ui|report|text|tools\/[^/]+\/report)\//;

const sampleSchemas = 'src/model/sample/schema/';

const screenPackages = new Set(['ink', 'ink-table', 'react']);
const screenFolders = new Set(['cli', 'ui']);
const clocks =
  /\bDate\s*\.\s*now\b|\bnew\s+Date\b(?!\s*\(\s*[^\s)])|(?<!\bnew\s+|[.\w$])Date\s*\(|\bhrtime\b|(?<![.\w$])performance\b(?!\s*\??:)/;
const maxLines = 400;
const maxFolderFiles = 30;

/** Finds imports against the order of the folders, folders that it does not list, and UI libraries outside the UI. */
export function findForbiddenImports(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    if (!folderOrder.includes(findFolder(path))) return [{ path, problem: 'is not in a listed folder' }];
    return listImports(text).flatMap((specifier) => {
      const problem = checkImport(path, specifier);
      return problem === undefined ? [] : [{ path, problem }];
    });
  });
}

/** Finds imports against the order of a folder's subfolders, and subfolders that it does not list. */
export function findSubfolderViolations(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    const order = subfolderOrder[findFolder(path)];
    if (order === undefined) return [];
    const rank = (file: string) => order.indexOf(findSubfolder(file) ?? '');
    if (findSubfolder(path) !== undefined && rank(path) < 0) return [{ path, problem: 'is not in a listed subfolder' }];
    return listImports(text)
      .flatMap((specifier) => resolve(path, specifier) ?? [])
      .filter((target) => findFolder(target) === findFolder(path) && rank(target) < rank(path))
      .map((target) => ({ path, problem: `imports ${target}` }));
  });
}

/**
 * Every model and `util` must not use a package, a built-in module or the clock. The sample schemas can use zod, so
 * other pure code can import only their types.
 */
export function findImpureCode(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    if (!pureCode.test(path)) return [];
    const isSchema = path.startsWith(sampleSchemas);
    const foreign = listImports(text).filter(
      (specifier) => !specifier.startsWith('.') && !(isSchema && specifier === 'zod'),
    );
    const schemas = isSchema ? [] : listLoadedSchemas(path, text);
    const clock = clocks.exec(lex(text).code)?.[0];
    return [
      ...foreign.map((specifier) => ({ path, problem: `imports ${specifier}` })),
      ...schemas.map((target) => ({ path, problem: `loads ${target}: use \`import type\`` })),
      ...(clock === undefined ? [] : [{ path, problem: `reads the clock: ${clock}` }]),
    ];
  });
}

/** Only `import type` is erased. `import { type A }` still loads the file. */
function listLoadedSchemas(path: string, text: string): string[] {
  const withoutTypeImports = text.replace(/^import type [^;]*;/gm, '');
  return listImports(withoutTypeImports)
    .flatMap((specifier) => resolve(path, specifier) ?? [])
    .filter((target) => target.startsWith(sampleSchemas));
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

function checkImport(path: string, specifier: string): string | undefined {
  const folder = findFolder(path);
  const target = resolve(path, specifier);
  if (target === undefined) {
    const name = parsePackageName(specifier);
    return screenPackages.has(name) && !screenFolders.has(folder) ? `imports the screen library ${name}` : undefined;
  }
  // The replacements for Ink's modules import Ink's own types.
  if (path.startsWith('src/ui/ink/') && target.startsWith('node_modules/ink/')) return undefined;
  if (!target.startsWith('src/')) return folder === 'cli' ? undefined : `imports ${target}, outside src`;
  if (folderOrder.indexOf(findFolder(target)) < folderOrder.indexOf(folder))
    return `imports ${target}, whose folder is not listed after ${folder}`;
  if (pureCode.test(target)) return undefined;
  if (pureCode.test(path)) return `imports ${target}, which is not pure`;
  return outputCode.test(path) && !outputCode.test(target) ? `imports ${target}, which can do I/O` : undefined;
}

function findFolder(path: string): string {
  return /^src\/([^/]+)\//.exec(path)?.[1] ?? '';
}

function findSubfolder(path: string): string | undefined {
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
