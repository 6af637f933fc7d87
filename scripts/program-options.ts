import { readFile } from 'node:fs/promises';
import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import manifest from '../package.json' with { type: 'json' };

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Ink's bridge to the React developer tools is an optional dependency of the development build; as a static import it would stay. */
const withoutDevtools: Plugin = {
  name: 'without-devtools',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /(^react-devtools-core$|\/devtools\.js$)/ }, ({ path, importer }) =>
      path === 'react-devtools-core' || importer.includes('/node_modules/ink/build/')
        ? { path, namespace: 'nothing' }
        : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'nothing' }, () => ({ contents: 'export default undefined;' }));
  },
};

/** The layout engine gets its own bytes by `fetch` where there is one; for that Node loads a whole HTTP client before the first frame. */
const withoutFetch: Plugin = {
  name: 'without-fetch',
  setup({ onLoad }) {
    onLoad({ filter: /yoga-wasm-base64-esm\.js$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      const contents = source.replaceAll('"function"!=typeof fetch', 'true');
      if (contents === source) throw new Error('yoga-layout asks for fetch in another way now: see without-fetch');
      return { contents };
    });
  },
};

/** Metrics pages are read by GET over HTTP/1 alone: half of undici is for bodies, forms and HTTP/2. */
const lessOfUndici: Plugin = {
  name: 'less-of-undici',
  setup({ onLoad }) {
    onLoad({ filter: /\/undici\/lib\/(dispatcher\/client-h2|web\/.*)\.js$/ }, () => ({
      contents: 'module.exports = {};',
    }));
  },
};

/**
 * In one file every import of a module of Node stands at the top, and is loaded whatever the command: HTTP/2 and TLS alone take longer than
 * all that `--version` does. So each is asked for by the part that uses it, when that part is loaded.
 */
const builtinsWhenNeeded: Plugin = {
  name: 'builtins-when-needed',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(node:|[a-z_]+(\/promises)?$)/ }, ({ path, kind }) =>
      kind === 'import-statement' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'builtin' }, async ({ path }) => {
      const names = Object.keys(await import(path)).filter((name) => name !== 'default' && name !== 'module.exports');
      const lines = names.map((name) => `export const ${name} = /* @__PURE__ */ exportOf('${name}');`);
      const head = `const builtin = process.getBuiltinModule('${path}');\nconst exportOf = (name) => builtin[name];`;
      return { contents: [head, 'export default builtin;', ...lines].join('\n') };
    });
  },
};

/** The version of Ink whose parts src/ui/ink takes the place of. */
const fittingInk = '8.0.0';

/** Ends the build when another Ink is installed: its parts may then want something else of what takes their place. */
export function checkInk(installed: string): void {
  if (installed === fittingInk) return;
  throw new Error(
    `src/ui/ink takes the place of parts of Ink ${fittingInk}, but ${installed} is installed: compare ${Object.keys(replacedParts).join(', ')} of its build folder, then name the version here`,
  );
}

/** The modules of Ink that src/ui/ink replaces. docs/measurements.md shows what each of them saves. */
const replacedParts: Readonly<Record<string, string>> = {
  'output.js': 'output.ts',
  'log-update.js': 'log-update.ts',
};

const leanOutput: Plugin = {
  name: 'lean-output',
  setup({ onResolve, onStart }) {
    onStart(async () => {
      const ink = await readFile(here('../node_modules/ink/package.json'), 'utf8');
      checkInk(JSON.parse(ink).version);
    });
    onResolve({ filter: /^\.\/[a-z-]+\.js$/ }, ({ path, importer }) => {
      const part = replacedParts[path.slice(2)];
      if (part === undefined || !/\/node_modules\/ink\/build\/[^/]+$/.test(importer)) return undefined;
      return { path: here(`../src/ui/ink/${part}`) };
    });
  },
};

/** Replaces package.json, of which the program needs only the version. The first such plugin in a build wins. */
export const embedVersion = (version: string): Plugin => ({
  name: 'embed-version',
  setup({ onLoad }) {
    onLoad({ filter: /\/package\.json$/ }, ({ path }) =>
      path === here('../package.json') ? { contents: JSON.stringify({ version }), loader: 'json' } : undefined,
    );
  },
});

/** For the command line of Node, as nothing else takes them. */
const engineFlags = '--v8-pool-size=1';

/**
 * The shell starts Node with its flags, and JavaScript sees a string and a comment in that line. An older Node does not know the flag that
 * keeps SIGUSR1 from opening a debugger; it has to come as far as etcdoc's own words about it.
 *
 * A nursery that does not grow: it is emptied more often, and some 25 MB less stay resident. One thread for the engine's own work: each
 * keeps memory of its own, and a refresh gives no work to four; only the command line of Node can say that. Bundled CommonJS asks for `require`; the helpers' names are long so that none of the bundle's collides with them.
 */
const banner = `#!/bin/sh
':' //; exec node ${engineFlags} $(node --disable-sigusr1 --version >/dev/null 2>&1 && echo --disable-sigusr1) "$0" "$@"
import { createRequire as createRequireOfEtcdoc } from 'node:module';
import { setFlagsFromString as setFlagsOfEtcdoc } from 'node:v8';
setFlagsOfEtcdoc('--semi-space-growth-factor=1');
const require = createRequireOfEtcdoc(import.meta.url);`;

/**
 * How the program is bundled, whatever runs it. Names stay as they are: short ones that return in every scope cost the parser twice the memory
 * and a third more time, and tell nothing in a stack trace.
 */
export const bundleOptions = {
  absWorkingDir: here('..'),
  bundle: true,
  format: 'esm',
  platform: 'node',
  jsx: 'automatic',
  // Where an image is built there is no tsconfig.json, and the program has to be the same.
  tsconfigRaw: {},
  minifyWhitespace: true,
  minifySyntax: true,
  legalComments: 'none',
  logLevel: 'warning',
  // By the second one undici leaves out its experimental parser, as it does in Node itself.
  define: { 'process.env.NODE_ENV': '"production"', esbuildDetection: 'true' },
  alias: { 'string-width': here('../src/ui/ink/string-width.ts') },
  plugins: [withoutDevtools, withoutFetch, lessOfUndici, leanOutput, embedVersion(manifest.version)],
} satisfies BuildOptions;

/** How it becomes one file that Node runs, without node_modules beside it. */
export const programOptions = {
  ...bundleOptions,
  plugins: [...bundleOptions.plugins, builtinsWhenNeeded],
  target: 'node22',
  banner: { js: banner },
} satisfies BuildOptions;
