import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { type RuleSetId, rulesOptions } from '../../../src/model/core/option-values.ts';
import { createMonitor } from '../../../src/model/monitor.ts';
import { assessCluster } from '../../../src/model/summary/verdict.ts';
import { formatCause } from '../../../src/model/view/cause.ts';

const severityRank = { info: 0, warning: 1, critical: 2 } as const;
const sets = rulesOptions.filter((word): word is RuleSetId => word !== 'etcdoc');

test.each(
  ['lost-quorum', 'crash', 'nospace', 'slow-network'].flatMap((incident) => sets.map((rules) => ({ incident, rules }))),
)('$incident under $rules rules: no cause is more severe than their findings', async ({ incident, rules }) => {
  const monitor = createMonitor({ windowSeconds: 60, rules, rulesStepSeconds: 5 });
  let causes = 0;
  for await (const sample of readSamples(
    join(import.meta.dirname, '../../fixtures/recordings/faults', `${incident}.ndjson.gz`),
  )) {
    const view = monitor.push(sample);
    const worst = Math.max(0, ...view.findings.map(({ severity }) => severityRank[severity]));
    const loudest = Math.max(0, ...view.causes.map(({ severity }) => severityRank[severity]));
    expect(loudest, `${assessCluster(view).verdict}: ${view.causes.map(formatCause).join('; ')}`).toBeLessThanOrEqual(
      worst,
    );
    expect(view.rules).toBe(rules);
    causes += view.causes.length;
  }
  if (incident === 'lost-quorum') expect(causes).toBeGreaterThan(0);
});
