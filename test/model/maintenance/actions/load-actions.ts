import { registerHooks } from 'node:module';

type Actions = typeof import('../../../../src/actions/run-action.ts');

const mockedModules = ['/poll/watch-members.ts', '/transport/member-clients.ts', 'node:timers/promises'];
/** Node.js loads a module again for each query string, so other tests in this process keep the real src/actions. */
const query = '?mocked-io';

/** Loads a separate copy of src/actions whose network calls and pauses go to mocked-io.ts. */
export async function loadActions(): Promise<Actions> {
  const mockUrl = new URL('mocked-io.ts', import.meta.url).href;
  const hooks = registerHooks({
    resolve(specifier, context, nextResolve) {
      if (!context.parentURL?.endsWith(query)) return nextResolve(specifier, context);
      if (mockedModules.some((name) => specifier.endsWith(name))) return nextResolve(mockUrl, context);
      const resolved = nextResolve(specifier, context);
      return resolved.url.includes('/src/actions/') ? { ...resolved, url: resolved.url + query } : resolved;
    },
  });
  try {
    return await import(new URL(`../../../../src/actions/run-action.ts${query}`, import.meta.url).href);
  } finally {
    hooks.deregister();
  }
}
