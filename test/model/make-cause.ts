import type { Cause } from '../../src/model/view/cause.ts';

/** Builds a cause for the member cp-3, with no evidence or advice by default. */
export function makeCause(overrides: Partial<Cause> = {}): Cause {
  return {
    cause: 'partition',
    severity: 'critical',
    subject: 'd2034aa1',
    subjectName: 'cp-3',
    confidence: 'high',
    headline: 'cp-3 hears nobody.',
    why: [],
    do: [],
    chart: 'round-trip',
    because: [],
    explains: [],
    evidence: [],
    next: [],
    ...overrides,
  };
}
