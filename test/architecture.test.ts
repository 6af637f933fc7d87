import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import {
  findDuplicateExports,
  findForbiddenImports,
  findImportCycles,
  findImpureCode,
  findLargeFolders,
  findLongFiles,
  findProseSearches,
  findScriptCycles,
  findSubfolderViolations,
  findSupportImports,
  folderOrder,
  listImports,
  type Sources,
  type Violation,
} from './architecture-rules.ts';
import { createBlockingCallSearch } from './blocking-calls.ts';
import { lex } from './source-lexer.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

function readSources(folder: string): Sources {
  const files = readdirSync(`${root}/${folder}`, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /\.tsx?$/.test(path),
  );
  return Object.fromEntries(
    files.map((path) => [`${folder}/${path}`, readFileSync(`${root}/${folder}/${path}`, 'utf8')]),
  );
}

const formatViolations = (violations: readonly Violation[]) =>
  violations.map(({ path, problem }) => `${path}: ${problem}`);

/** Only the files that print a diagnostic's result need its table. */
const tableRenderers = ['src/report/diagnostic-report.ts', 'src/ui/overlays/diagnostic-run.ts'];

/** Callers of a diagnostic read its typed `data`. */
function findUntypedResultUses(sources: Sources): Violation[] {
  return Object.entries(sources).flatMap(([path, text]) => {
    if (![path, ...listImports(text)].some((name) => /\/diagnostics\/|\/diagnostic\.ts$/.test(name))) return [];
    const { code } = lex(text);
    const found = [
      /(?:\bconst \w+|\)): Diagnostic(?:WithArgument)? =|Diagnostic\w*<unknown>/.test(code) &&
        'defines a diagnostic without the type of its data',
      /\bdata(?: \?\? [^()]*\))? as /.test(code) && "casts a diagnostic's data",
      /\btable\??\.(?:rows|columns)\b/.test(code) && !tableRenderers.includes(path) && "reads a diagnostic's table",
    ];
    return found.filter((problem) => problem !== false).map((problem) => ({ path, problem }));
  });
}

describe('this project', () => {
  const sources = readSources('src');

  test('has sources and imports to check', () => {
    expect(Object.keys(sources)).toContain('src/cli/main.ts');
    expect(Object.values(sources).flatMap(listImports).length).toBeGreaterThan(5);
  });

  test('has the same order of folders in docs/architecture.md', () => {
    const [map = ''] = /^src\/\n(?: .*\n)+/m.exec(readFileSync(`${root}/docs/architecture.md`, 'utf8')) ?? [];
    expect(map.match(/(?<=^ {2})\w+/gm)).toEqual(folderOrder);
  });

  test('respects the order of the folders', () => expect(formatViolations(findForbiddenImports(sources))).toEqual([]));
  test('respects the order of the subfolders', () =>
    expect(formatViolations(findSubfolderViolations(sources))).toEqual([]));
  test('keeps the model and util pure', () => expect(formatViolations(findImpureCode(sources))).toEqual([]));
  test('has no import cycles, including type imports', () =>
    expect(formatViolations(findImportCycles(sources))).toEqual([]));
  test('never searches or edits its own messages', () =>
    expect(formatViolations(findProseSearches(sources))).toEqual([]));
  test('uses only the typed data of a diagnostic', () =>
    expect(formatViolations(findUntypedResultUses(sources))).toEqual([]));
  test('has unique export names', () => expect(formatViolations(findDuplicateExports(sources))).toEqual([]));
  test('has small folders', () => expect(formatViolations(findLargeFolders(sources))).toEqual([]));
  test('has small files', () => expect(formatViolations(findLongFiles(sources))).toEqual([]));
  test('resolves every relative import to an existing file', () => {
    const missing = Object.entries(sources).flatMap(([path, text]) =>
      listImports(text)
        .filter((specifier) => specifier.startsWith('.'))
        .map((specifier) => new URL(specifier, `file:///${path}`).pathname.slice(1))
        .filter((target) => target.startsWith('src/') && !existsSync(`${root}/${target}`))
        .map((target) => `${path}: ${target}`),
    );
    expect(missing).toEqual([]);
  });
});

describe('top and serve', () => {
  const sources = readSources('src');
  const roots = ['runTopCommand', 'runServeCommand'];
  /** Declarations and files that can make synchronous file calls, with the reason why that cannot freeze the loop. */
  const exceptions = {
    directCalls: 'It runs at start-up and for /proc. hung-disk.live.test.ts checks that with strace.',
    'src/etcd/host/kernel-files.ts': '/proc and /sys have no disk.',
    readTableLines: '/proc has no disk.',
    readConfigLines:
      "The runtime's resolver also reads /etc/hosts and resolv.conf, and every lookup keeps them cached.",
    'src/cli/process/standard-output.ts': 'Only batch mode writes to a file on stdout, and that file is its purpose.',
    'src/cli/process/terminal-output.ts': 'The descriptor is a non-blocking terminal.',
    parseBoltPages: 'It passes the parser loaded pages instead of a file descriptor.',
    checkSnapshots: 'top runs it in a child process.',
    expandLogPaths: 'Only the command line can name log files.',
    unblockPipe: 'Only the command line can name a pipe.',
    createDatabaseSource: 'Only the command line can name a database file.',
  };
  const names = Object.keys(exceptions);
  const findCalls = createBlockingCallSearch(sources, roots);

  test('make no synchronous file call', () => expect(findCalls(names)).toEqual([]));
  test.each(names)('still need the exception for %s', (name) =>
    expect(findCalls(names.filter((other) => other !== name))).not.toEqual([]),
  );
});

describe('lab, scripts and test', () => {
  const sources = { ...readSources('lab'), ...readSources('scripts'), ...readSources('test') };

  test('share code only through the lab', () => expect(formatViolations(findSupportImports(sources))).toEqual([]));
  test('have small folders', () => expect(formatViolations(findLargeFolders(sources))).toEqual([]));

  test.each([
    ['scripts/bench/a.ts', '../../test/b.ts', 1],
    ['test/ui/a.test.ts', '../../scripts/build/b.ts', 1],
    ['lab/cluster/a.ts', '../../test/b.ts', 1],
    ['scripts/build/a.ts', '../../lab/b.ts', 1],
    ['test/scripts/a.test.ts', '../../scripts/demo/b.ts', 0],
    ['scripts/bench/a.ts', '../../lab/b.ts', 0],
  ])('an import in %s of %s has %i violations', (path, specifier, count) =>
    expect(findSupportImports({ [path]: `import '${specifier}';` })).toHaveLength(count),
  );
});

describe('scripts/', () => {
  test('has no import cycle among its files or folders', () => {
    const sources = readSources('scripts');
    expect(Object.keys(sources)).toContain('scripts/build/main.ts');
    expect(formatViolations([...findImportCycles(sources), ...findScriptCycles(sources)])).toEqual([]);
  });

  test('a cycle between folders is found even if no file is part of a cycle', () => {
    const sources = {
      'scripts/a/main.ts': "import './one.ts'; import '../b/two.ts';",
      'scripts/a/one.ts': "import '../b/one.ts'; import './two.ts';",
      'scripts/a/two.ts': '',
      'scripts/b/one.ts': '',
      'scripts/b/two.ts': "import type { X } from '../a/two.ts';",
    };
    expect(findImportCycles(sources)).toEqual([]);
    expect(formatViolations(findScriptCycles(sources))).toEqual([
      'scripts/a: imports itself: scripts/a -> scripts/b -> scripts/a',
    ]);
  });
});

describe('the order of the folders', () => {
  const check = (path: string, text: string) => formatViolations(findForbiddenImports({ [path]: text }));

  test.each([
    ['src/ui/a.ts', "import { x } from '../collector/b.ts';"],
    ['src/ui/a.ts', "import type { X } from '../logs/b.ts';"],
    ['src/ui/a.ts', "export * from '../cli/b.ts';"],
    ['src/ui/a.ts', "import '../tools/actions/model/b.ts';"],
    ['src/report/a.ts', "import { x } from '../ui/b.ts';"],
    ['src/report/a.ts', "const x = await import('../etcd/b.ts');"],
    ['src/etcd/a.ts', "import {\n  x,\n  type Y,\n} from '../logs/b.ts';"],
    ['src/collector/a.ts', "export type { X } from '../tools/diagnostics/b.ts';"],
    ['src/collector/a.ts', "type X = import('../ui/b.ts').X;"],
    ['src/model/a.ts', "import type { X } from '../collector/b.ts';"],
    ['src/util/a.ts', "import type { X } from '../model/b.ts';"],
    ['src/model/a.ts', "import type { X } from '../tools/recovery/model/b.ts';"],
    ['src/tools/inspect/model/a.ts', "import type { X } from '../b.ts';"],
    ['src/tools/recovery/report/a.ts', "import { x } from '../b.ts';"],
    ['src/ui/a.ts', "import { x } from '../system/b.ts';"],
    ['src/model/deep/a.ts', "import type { X } from '../../text/b.ts';"],
    ['src/ui/a.ts', "import x from '../../test/b.ts';"],
    ['src/ui/a.ts', "import x from '../elsewhere/b.ts';"],
  ])('%s cannot contain %s', (path, text) => expect(check(path, text)).toHaveLength(1));

  test.each([
    ['src/cli/a.ts', "import x from '../ui/b.tsx'; import y from '../../package.json' with { type: 'json' };"],
    ['src/ui/a.ts', "import { x } from '../model/b.ts'; import { y } from './panes/c.ts';"],
    ['src/system/a.ts', "import { x } from '../util/b.ts';"],
    ['src/ui/a.ts', "import { x } from '../model/actions/b.ts';"],
    ['src/tools/diagnostics/a.ts', "import { x } from '../../etcd/b.ts';"],
    ['src/ui/a.ts', "// import { x } from '../cli/b.ts';\nconst text = \"import x from '../cli/b.ts'\";"],
    ['src/ui/a.ts', "const text = `import x from '../cli/b.ts'`; const r = /from '..\\/cli/;"],
  ])('%s can contain %s', (path, text) => expect(check(path, text)).toEqual([]));

  test('a file outside the listed folders is reported', () => {
    expect(check('src/stray.ts', '')).toHaveLength(1);
    expect(check('src/utils/a.ts', '')).toHaveLength(1);
  });

  test.each(['model', 'system', 'report', 'daemon', 'loop', 'text', 'collector', 'tools'])(
    '%s cannot import UI libraries',
    (folder) => {
      for (const name of ['ink', 'react', 'ink-table', 'react/jsx-runtime'])
        expect(check(`src/${folder}/a.ts`, `import { x } from '${name}';`)).toHaveLength(1);
      expect(check(`src/${folder}/a.ts`, "import { x } from 'inkwell';")).toEqual([]);
    },
  );

  test.each(['ui', 'cli'])('%s can import UI libraries', (folder) =>
    expect(check(`src/${folder}/a.tsx`, "import { Text } from 'ink'; import { useState } from 'react';")).toEqual([]),
  );
});

describe('the order of the subfolders', () => {
  const check = (path: string, text: string) => formatViolations(findSubfolderViolations({ [path]: text }));

  test.each([
    ['src/model/sample/a.ts', "import type { X } from '../view/b.ts';"],
    ['src/model/maintenance/a.ts', "import { x } from '../checks/b.ts';"],
    ['src/model/checks/a.ts', "import { x } from '../causes/b.ts';"],
    ['src/model/metrics/registry/a.ts', "import { x } from '../../view/b.ts';"],
    ['src/model/alerts/a.ts', "import { x } from '../monitor.ts';"],
    ['src/collector/recording/a.ts', "import { x } from '../poll/b.ts';"],
    ['src/etcd/discovery/distributions/a.ts', "import { x } from '../../transport/b.ts';"],
    ['src/daemon/log/a.ts', "export * from '../http/b.ts';"],
    ['src/daemon/state/a.ts', "import { x } from '../daemon.ts';"],
    ['src/cli/options/a.ts', "const x = await import('../commands/b.ts');"],
    ['src/cli/process/a.ts', "import { x } from '../main.ts';"],
  ])('%s cannot contain %s', (path, text) => expect(check(path, text)).toHaveLength(1));

  test.each([
    ['src/model/causes/a.ts', "import { x } from '../checks/b.ts'; import { y } from './c.ts';"],
    ['src/model/monitor.ts', "import { x } from './alerts/b.ts';"],
    ['src/daemon/run.ts', "import { x } from './http/b.ts'; import { y } from './daemon.ts';"],
    ['src/daemon/http/a.ts', "import { x } from '../../model/alerts/b.ts';"],
  ])('%s can contain %s', (path, text) => expect(check(path, text)).toEqual([]));

  test('an unlisted subfolder is reported', () => {
    expect(check('src/model/misc/a.ts', '')).toHaveLength(1);
    expect(check('src/cli/deep/a.ts', '')).toHaveLength(1);
  });
});

describe('the pure model', () => {
  const check = (text: string) => formatViolations(findImpureCode({ 'src/model/a.ts': text }));

  test.each([
    "import { x } from 'node:fs';",
    "import type { X } from 'node:net';",
    "import { z } from 'zod';",
    "import { x } from './sample/schema/b.ts';",
    "import { type X } from './sample/schema/b.ts';",
    "import type { X } from './sample/schema/b.ts';\nimport { x } from './sample/schema/b.ts';",
    "const x = require('fs');",
    'const at = Date.now();',
    'const at = new Date();',
    'const at = new Date;',
    'const at = Date();',
    'const at = performance.now();',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the input is a template
    'const text = `it is ${Date.now()}`;',
    'const { now } = performance;',
    'const { hrtime } = process;',
  ])('rejects %s', (text) => expect(check(text)).toHaveLength(1));

  test.each([
    "import { x } from './b.ts';",
    "import type { x } from './sample/schema/b.ts';",
    'const at = new Date(sample.at).toISOString();',
    '/** Not Date.now(), the sample brings its time. */',
    "const text = 'performance of Date.now()';",
    'const entry = { performance: 1, at: view.performance };',
  ])('allows %s', (text) => expect(check(text)).toEqual([]));

  test('lets the sample schemas load zod and each other, but no other package', () => {
    const text = "import * as z from 'zod'; import { x } from './b.ts'; import { y } from 'js-yaml';";
    expect(formatViolations(findImpureCode({ 'src/model/sample/schema/a.ts': text }))).toEqual([
      'src/model/sample/schema/a.ts: imports js-yaml',
    ]);
  });
});

test.each([
  ["finding.headline.includes('down')", 1],
  ["cause.brief?.replace('a', 'b')", 1],
  ['/quorum/.test(diagnosis.sentence)', 1],
  ["finding.check.startsWith('limit-')", 0],
  ["// headline.includes('down')", 0],
])('the rule against searching messages: %s has %i violations', (text, count) =>
  expect(findProseSearches({ 'src/ui/a.ts': text })).toHaveLength(count),
);

test.each([
  ['export const a: Diagnostic = {};', 1],
  ['const create = (): Diagnostic => ({});', 1],
  ['const { members } = result.data as HashData;', 1],
  ['const { newest } = (data ?? {}) as Partial<BackupData>;', 1],
  ['const [name] = table?.rows[0] ?? [];', 1],
  ['export const a: Diagnostic<HashData> = {};', 0],
  ['const [top] = result.data?.writers ?? [];', 0],
])('the rule for the results of diagnostics: %s has %i violations', (code, count) => {
  const text = `import { run } from '../diagnostics/run.ts';\n${code}`;
  expect(findUntypedResultUses({ 'src/tools/actions/a.ts': text })).toHaveLength(count);
  expect(findUntypedResultUses({ 'src/tools/diagnostics/a.ts': code })).toHaveLength(count);
});

describe('import cycles', () => {
  test('are detected in type imports, once each', () => {
    const cycle = {
      'src/model/c.ts': "import { a } from './a.ts';",
      'src/model/a.ts': "import type { B } from './b.ts';",
      'src/model/b.ts': "import type { C } from './c.ts';",
      'src/model/outside.ts': "import { a } from './a.ts'; import { b } from './b.ts';",
    };
    expect(findImportCycles(cycle)).toEqual([
      {
        path: 'src/model/a.ts',
        problem: 'imports itself: src/model/a.ts -> src/model/b.ts -> src/model/c.ts -> src/model/a.ts',
      },
    ]);
  });

  test('are detected when a file imports itself', () => {
    expect(findImportCycles({ 'src/ui/a.ts': "export { x } from './a.ts';" })).toHaveLength(1);
  });

  test('do not include a diamond', () => {
    const diamond = {
      'src/ui/a.ts': "import './b.ts'; import './c.ts';",
      'src/ui/b.ts': "import './d.ts';",
      'src/ui/c.ts': "import './d.ts';",
      'src/ui/d.ts': '',
    };
    expect(findImportCycles(diamond)).toEqual([]);
  });
});

describe('long files', () => {
  const lines = (count: number) => 'x;\n'.repeat(count);

  test('are reported above the limit', () => {
    expect(formatViolations(findLongFiles({ 'src/ui/a.tsx': lines(401) }))).toEqual([
      'src/ui/a.tsx: has 401 lines, but the limit is 400',
    ]);
    expect(findLongFiles({ 'src/ui/a.tsx': lines(400), 'src/ui/b.ts': lines(1) })).toEqual([]);
  });

  test('are allowed if generated', () =>
    expect(findLongFiles({ 'src/etcd/transport/grpc/gen/etcd_pb.ts': lines(999) })).toEqual([]));
});

test.each(['util', 'tools/inspect/model', 'tools/recovery/model'])('%s must be as pure as the model', (folder) =>
  expect(findImpureCode({ [`src/${folder}/a.ts`]: "import 'node:fs'; Date.now();" })).toHaveLength(2),
);

test('an export name in two files is reported, but an overload is not', () => {
  const sources = { 'a.ts': 'export function run(): void;\nexport function run() {}', 'b.ts': 'export const run = 1;' };
  expect(formatViolations(findDuplicateExports(sources))).toEqual(['b.ts: exports run, and so does a.ts']);
});

describe('the lexer', () => {
  test('finds imports regardless of the surrounding syntax', () => {
    const text = [
      "const quote = /['\"]/g; const half = total / 2; // it's",
      // biome-ignore lint/suspicious/noTemplateCurlyInString: a template to be lexed
      "const nested = `a ${`b ${'c'} '`} don't`;",
      "const shown = <Text>it's 5 o'clock / 2</Text>;",
      "import { real } from './real.ts';",
    ].join('\n');
    expect(listImports(text)).toEqual(['./real.ts']);
  });
});
