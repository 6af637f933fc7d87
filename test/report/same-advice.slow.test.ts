import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { formatStep, type Step } from '../../src/model/core/step.ts';
import { createMonitor, screenOptions } from '../../src/model/monitor.ts';
import { getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { formatCheckReport } from '../../src/report/check-text.ts';
import { drawOverlay } from '../ui/overlays/fixtures.ts';
import { toScreenText } from '../ui/panes/fixtures.ts';

/** Ignores wrapping, quoting and case. */
const toLetters = (text: string) => text.toLowerCase().replace(/[^a-z\d]/g, '');
const listForms = (step: Step) => (typeof step === 'string' ? [step] : [step.command, step.short ?? step.command]);

test.each(globSync('test/{fixtures,released}/**/*.ndjson*').sort())(
  'each reason and step of the diagnosis is on the full page and in check -v: %s',
  async (file) => {
    const monitor = createMonitor(screenOptions);
    const seen = new Set<string>();
    const missing: string[] = [];
    for await (const sample of readSamples(file)) {
      const view = monitor.push(sample);
      const { why, do: steps } = getDiagnosis(view);
      const key = [...why, ...steps.map(formatStep)].join().replace(/[\d.]+/g, '');
      if (seen.has(key)) continue;
      seen.add(key);
      const outputs = {
        page: toScreenText(drawOverlay({ kind: 'advice' }, { view, columns: 200, rows: 400 })),
        report: formatCheckReport(view, { failOn: 'critical', verbose: true }),
      };
      for (const [name, text] of Object.entries(outputs)) {
        const letters = toLetters(text);
        for (const forms of [...why, ...steps].map(listForms))
          if (!forms.some((form) => letters.includes(toLetters(form)))) missing.push(`${name}: ${forms[0]}`);
      }
    }
    expect([seen.size > 0, missing]).toEqual([true, []]);
  },
);
