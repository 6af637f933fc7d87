import type { MemberPlan } from '../../../../lab/samples/samples.ts';
import { formatStep } from '../../../../src/model/core/step.ts';
import type { AutoDiagnostics } from '../../../../src/model/sample/auto-diagnostics.ts';
import type { ClusterSample } from '../../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../../src/model/summary/diagnosis.ts';
import { makeView, simulateSamples } from '../views.ts';

export function diagnose(samples: readonly ClusterSample[], diagnostics: (at: number) => AutoDiagnostics) {
  const diagnosis = getDiagnosis(
    makeView(samples.map((sample) => ({ ...sample, diagnostics: diagnostics(sample.at) }))),
  );
  return { ...diagnosis, why: diagnosis.why.join('\n'), steps: diagnosis.do.map(formatStep).join('\n') };
}

export const withC = (c: MemberPlan, from = 0) => simulateSamples(from + 20, (at) => (at < from ? {} : { c }));

export const refused: MemberPlan = { status: false, page: false, error: 'refused', errorCode: 'port-closed' };
