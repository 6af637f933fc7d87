import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { findInkReplacement, patchOptions } from '../../scripts/build/dependency-patches.ts';

registerHooks({
  // Tests render with the same Ink modules as the program.
  resolve(specifier, context, nextResolve) {
    const importer = context.parentURL ?? '';
    const isAliased = specifier === 'string-width' && importer.includes('/node_modules/');
    const replacement = isAliased ? patchOptions.alias[specifier] : findInkReplacement(specifier, importer);
    return nextResolve(replacement === undefined ? specifier : pathToFileURL(replacement).href, context);
  },
  // Node.js runs .ts files by itself, but it cannot compile JSX.
  load(url, context, nextLoad) {
    if (!new URL(url).pathname.endsWith('.tsx')) return nextLoad(url, context);
    const { transformSync }: typeof import('esbuild') = createRequire(import.meta.url)('esbuild');
    const sourcefile = fileURLToPath(url);
    const options = { loader: 'tsx', jsx: 'automatic', sourcefile, sourcemap: 'inline' } as const;
    return { format: 'module', source: transformSync(readFileSync(sourcefile), options).code, shortCircuit: true };
  },
});
