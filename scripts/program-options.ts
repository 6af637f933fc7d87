import { readFile } from 'node:fs/promises';
import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import manifest from '../package.json' with { type: 'json' };

const resolvePath = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Stubs out Ink's optional React DevTools bridge, which would otherwise stay in the bundle as a static import. */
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

/** Stops Yoga from loading its WASM with `fetch`, which makes Node load an HTTP client before the first frame. */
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

/** Drops the half of undici that handles bodies, forms and HTTP/2. Scrapes only need GET over HTTP/1. */
const trimUndici: Plugin = {
  name: 'less-of-undici',
  setup({ onLoad }) {
    onLoad({ filter: /\/undici\/lib\/(dispatcher\/client-h2|web\/.*)\.js$/ }, () => ({
      contents: 'module.exports = {};',
    }));
  },
};

/**
 * Keeps only the kubeconfig and login code of the Kubernetes client. Its generated API clients, their HTTP stack and
 * the auth providers that kubectl has dropped or that etcdoc does not refresh would add several megabytes.
 */
const trimKubernetesClient: Plugin = {
  name: 'trim-kubernetes-client',
  setup({ onResolve, onLoad }) {
    const unused = /^(undici|\.\/(gen\/index|middleware|(azure|gcp|oidc)_auth)\.js)$/;
    onResolve({ filter: unused }, ({ importer }) =>
      importer.endsWith('/@kubernetes/client-node/dist/config.js')
        ? { path: 'unused', namespace: 'kubernetes' }
        : undefined,
    );
    // The build fails if a later version imports a name that is not listed here.
    const names = [
      ...['AzureAuth', 'GoogleCloudPlatformAuth', 'OpenIDConnectAuth'],
      ...['Agent', 'ProxyAgent', 'ServerConfiguration', 'createConfiguration', 'setHeaderMiddleware'],
    ];
    onLoad({ filter: /.*/, namespace: 'kubernetes' }, () => ({
      contents: `class Unused { isAuthProvider() { return false; } } export { ${names.map((name) => `Unused as ${name}`)} };`,
    }));
  },
};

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

/** The Ink version that the replacements in src/ui/ink were written for. */
const supportedInkVersion = '8.0.0';

/** Fails the build on any other Ink version, whose internal interfaces could differ. */
export function checkInkVersion(installed: string): void {
  if (installed === supportedInkVersion) return;
  throw new Error(
    `src/ui/ink takes the place of parts of Ink ${supportedInkVersion}, but ${installed} is installed: compare ${Object.keys(replacedModules).join(', ')} of its build folder, then name the version here`,
  );
}

/** The modules of Ink that src/ui/ink replaces. docs/measurements.md shows what each of them saves. */
const replacedModules: Readonly<Record<string, string>> = {
  'output.js': 'output.ts',
  'log-update.js': 'log-update.ts',
};

/** Returns the file in src/ui/ink that replaces one of Ink's own imports, if there is one. */
export function findInkReplacement(specifier: string, importer: string): string | undefined {
  const replacement = specifier.startsWith('./') ? replacedModules[specifier.slice(2)] : undefined;
  if (replacement === undefined || !/\/node_modules\/ink\/build\/[^/]+$/.test(importer)) return undefined;
  return resolvePath(`../src/ui/ink/${replacement}`);
}

const replaceInkModules: Plugin = {
  name: 'lean-output',
  setup({ onResolve, onStart }) {
    onStart(async () => {
      const ink = await readFile(resolvePath('../node_modules/ink/package.json'), 'utf8');
      checkInkVersion(JSON.parse(ink).version);
    });
    onResolve({ filter: /^\.\/[a-z-]+\.js$/ }, ({ path, importer }) => {
      const replacement = findInkReplacement(path, importer);
      return replacement === undefined ? undefined : { path: replacement };
    });
  },
};

/** Replaces package.json, of which the program needs only the version. The first such plugin in a build wins. */
export const embedVersion = (version: string): Plugin => ({
  name: 'embed-version',
  setup({ onLoad }) {
    onLoad({ filter: /\/package\.json$/ }, ({ path }) =>
      path === resolvePath('../package.json') ? { contents: JSON.stringify({ version }), loader: 'json' } : undefined,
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
  absWorkingDir: resolvePath('..'),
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
  // `esbuildDetection` makes undici omit its experimental parser, as in Node's own build.
  // The `WS_NO_*` variables keep ws from loading optional native addons from disk.
  define: {
    'process.env.NODE_ENV': '"production"',
    esbuildDetection: 'true',
    'process.env.WS_NO_BUFFER_UTIL': 'true',
    'process.env.WS_NO_UTF_8_VALIDATE': 'true',
  },
  alias: { 'string-width': resolvePath('../src/ui/ink/string-width.ts') },
  plugins: [
    withoutDevtools,
    withoutFetch,
    trimUndici,
    trimKubernetesClient,
    replaceInkModules,
    embedVersion(manifest.version),
  ],
} satisfies BuildOptions;

/** Options for the single-file Node.js bundle, which needs no node_modules. */
export const programOptions = {
  ...bundleOptions,
  plugins: [...bundleOptions.plugins, lazyBuiltins],
  target: 'node22',
  banner: { js: banner },
} satisfies BuildOptions;
