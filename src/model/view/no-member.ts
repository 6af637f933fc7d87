import type { ClusterView } from './view.ts';

/** Why there is no member to ask, with the error of each endpoint. `view` is missing when not even a sample came in time. */
export function whyNoMember(view: ClusterView | undefined, endpoints: readonly string[]): string {
  const errors = view?.endpoints ?? [];
  const why = errors.map(({ endpoint, error }) => `${endpoint}: ${error.text}`).join('; ');
  const isRefused = errors.some(({ error }) => error.kind === 'auth');
  return `${isRefused ? 'all members reject this user' : 'all members are unreachable'}: ${why || endpoints.join(', ')}`;
}
