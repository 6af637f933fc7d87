import { dirname, join } from 'node:path';
import { listImports, type Sources } from './architecture-rules.ts';
import { lex } from './source-lexer.ts';

type Declaration = { readonly path: string; readonly name: string; readonly code: string };

const declarationStart = /^(?:export )?(?:async )?(?:function\*?|const|let|class) (\w+)/;

export function createBlockingCallSearch(sources: Sources, roots: readonly string[]) {
  const byFile = new Map(Object.entries(sources).map(([path, text]) => [path, listDeclarations(path, text)]));
  return (exceptions: readonly string[]) => findBlockingCalls(sources, byFile, roots, exceptions);
}

/**
 * Follows the references from the top-level declarations named `roots`, and returns the chain to each synchronous call
 * of `node:fs` or `node:child_process`. It does not enter the declarations and files in `exceptions`.
 */
function findBlockingCalls(
  sources: Sources,
  byFile: ReadonlyMap<string, Declaration[]>,
  roots: readonly string[],
  exceptions: readonly string[],
): string[] {
  const chains = new Map<Declaration, string>();
  for (const declaration of [...byFile.values()].flat())
    if (roots.includes(declaration.name)) chains.set(declaration, declaration.name);
  const found: string[] = [];
  // The loop also visits the entries that it adds.
  for (const [{ path, code }, chain] of chains) {
    const words = new Set(code.match(/\w+/g));
    const calls = [...words].filter(isBlocking);
    if (calls.length > 0) found.push(`${path}: ${chain} > ${calls.join(', ')}`);
    const imported = listImports(sources[path] ?? '').flatMap((name) => byFile.get(join(dirname(path), name)) ?? []);
    for (const next of [...(byFile.get(path) ?? []), ...imported.filter((other) => other.code.startsWith('export'))]) {
      const isExcepted = exceptions.includes(next.name) || exceptions.includes(next.path);
      if (words.has(next.name) && !chains.has(next) && !isExcepted) chains.set(next, `${chain} > ${next.name}`);
    }
  }
  return found;
}

const modules = [process.getBuiltinModule('node:fs'), process.getBuiltinModule('node:child_process')];
const isBlocking = (word: string): boolean => word.endsWith('Sync') && modules.some((module) => word in module);

const listDeclarations = (path: string, text: string): Declaration[] =>
  lex(text)
    .code.split(/^(?=[a-z])/m)
    .flatMap((code) => {
      const name = declarationStart.exec(code)?.[1];
      return name === undefined ? [] : { path, name, code };
    });
