import type { EndpointSample } from './sample.ts';

/** Groups endpoints for display, so that a TLS error that differs only in the endpoint's address is printed once. */
export function groupTlsErrors<T extends EndpointSample>(failures: readonly T[]): readonly (readonly [T, ...T[]])[] {
  const groups = Map.groupBy(failures, ({ endpoint, error }, index) =>
    error.kind === 'tls' ? error.text.replaceAll(endpoint.replace(/^\w+:\/\//, ''), '') : index,
  );
  return [...groups.values()].flatMap(([first, ...others]) => (first ? [[first, ...others] as const] : []));
}
