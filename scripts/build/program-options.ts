import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import manifest from '../../package.json' with { type: 'json' };
import { patchOptions } from './dependency-patches.ts';

const resolvePath = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/**
 * Loads each Node built-in together with the module that uses it. A single-file bundle would hoist all these imports,
 * and loading HTTP/2 and TLS alone takes longer than the rest of `--version`.
 */
const lazyBuiltins: Plugin = {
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

/** Replaces package.json, of which the program needs only the version. The first such plugin in a build wins. */
export const embedVersion = (version: string): Plugin => ({
  name: 'embed-version',
  setup({ onLoad }) {
    onLoad({ filter: /\/package\.json$/ }, ({ path }) =>
      path === resolvePath('../../package.json')
        ? { contents: JSON.stringify({ version }), loader: 'json' }
        : undefined,
    );
  },
});

/** Flags that only work on Node's command line. */
const engineFlags = '--v8-pool-size=1';

/**
 * The second line makes the shell start Node with flags, while JavaScript parses it as a string and a comment. It
 * probes for --disable-sigusr1 (which stops SIGUSR1 from opening a debugger), because an older Node rejects that flag
 * and must get as far as etcdoc's version error.
 * A fixed-size young generation is collected more often and saves about 25 MB of RSS. V8 gets one worker thread,
 * because each thread holds memory and a refresh cannot keep four busy.
 * Bundled CommonJS needs `require`. The import aliases are long to avoid collisions with names in the bundle.
 */
const banner = `#!/bin/sh
':' //; exec node ${engineFlags} $(node --disable-sigusr1 --version >/dev/null 2>&1 && echo --disable-sigusr1) "$0" "$@"
import { createRequire as createRequireOfEtcdoc } from 'node:module';
import { setFlagsFromString as setFlagsOfEtcdoc } from 'node:v8';
setFlagsOfEtcdoc('--semi-space-growth-factor=1');
const require = createRequireOfEtcdoc(import.meta.url);`;

/**
 * Options shared by all runtimes. Identifiers are not minified, because short names that repeat in every scope double
 * the parser's memory, add a third to its time and make stack traces useless.
 */
export const bundleOptions = {
  absWorkingDir: resolvePath('../..'),
  bundle: true,
  format: 'esm',
  platform: 'node',
  jsx: 'automatic',
  // The image build has no tsconfig.json and must produce the same bundle.
  tsconfigRaw: {},
  minifyWhitespace: true,
  minifySyntax: true,
  legalComments: 'none',
  logLevel: 'warning',
  ...patchOptions,
  plugins: [...patchOptions.plugins, embedVersion(manifest.version)],
} satisfies BuildOptions;

/** Options for the single-file Node.js bundle, which needs no node_modules. */
export const programOptions = {
  ...bundleOptions,
  plugins: [...bundleOptions.plugins, lazyBuiltins],
  // An older Node.js must be able to parse the bundle, so that it prints etcdoc's version error.
  target: 'node22',
  banner: { js: banner },
} satisfies BuildOptions;
