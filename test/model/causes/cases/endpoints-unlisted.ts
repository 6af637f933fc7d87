import type { SamplePlan } from '../../../../lab/samples/samples.ts';
import type { ClusterSample, ErrorKind } from '../../../../src/model/sample/sample.ts';
import { simulateSamples } from '../views.ts';

/** Adds a failing endpoint for each letter of `hosts` to the configured endpoint of `a`. */
export function withFailingEndpoints(hosts: string, kind: ErrorKind = 'refused'): Partial<SamplePlan> {
  const failing = [...hosts].map((host) => `https://${host}:2379`);
  const endpoints = failing.map((endpoint) => ({ endpoint, error: { kind, text: kind } }));
  return { endpoints, given: ['https://a:2379', ...failing] };
}

export const endpointsUnlisted: readonly (readonly ClusterSample[])[] = [
  simulateSamples(
    4,
    () => ({}),
    () => withFailingEndpoints('x'),
  ),
  simulateSamples(
    4,
    () => ({ b: 'gone', c: 'gone' }),
    () => withFailingEndpoints('xy'),
  ),
];
