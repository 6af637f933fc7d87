import { readFileSync } from 'node:fs';
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

// Node.js runs .ts files by itself, but it cannot compile JSX.

registerHooks({
  load(url, context, nextLoad) {
    if (!new URL(url).pathname.endsWith('.tsx')) return nextLoad(url, context);
    const { transformSync }: typeof import('esbuild') = createRequire(import.meta.url)('esbuild');
    const sourcefile = fileURLToPath(url);
    const options = { loader: 'tsx', jsx: 'automatic', sourcefile, sourcemap: 'inline' } as const;
    return { format: 'module', source: transformSync(readFileSync(sourcefile), options).code, shortCircuit: true };
  },
});
