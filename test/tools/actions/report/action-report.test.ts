import { expect, test } from 'vitest';
import { formatActionJson, formatNoPlan } from '../../../../src/tools/actions/report/action-report.ts';

test('the JSON of a refusal includes the first step', () => {
  const planned = { kind: 'refused', reason: 'm3 is unreachable', advice: 'run etcdoc check' } as const;
  const json = formatActionJson({ action: 'defrag', at: 0, status: 'refused', exitCode: 1, planned });
  expect(JSON.parse(json)).toMatchObject({ summary: 'm3 is unreachable', next: 'run etcdoc check', plan: [] });
});

test('a suggested command can be pasted', () => {
  const endpoints = 'https://10.0.0.11:2379,https://10.0.0.12:2379,https://10.0.0.13:2379';
  const advice = {
    where: 'you can run it without',
    command: `etcdoc rescue nospace --endpoints ${endpoints} --without m3`,
  };
  expect(formatNoPlan('rescue', { kind: 'refused', reason: 'm3 is unreachable', advice })).toBe(
    `REFUSED rescue: nothing was changed: m3 is unreachable; you can run it without:
  etcdoc rescue nospace --endpoints \\
  ${endpoints} \\
  --without m3
`,
  );
});

test('a command without an introduction follows the reason directly', () => {
  const advice = { command: 'etcdoc disarm nospace' };
  expect(formatNoPlan('disarm', { kind: 'refused', reason: 'NOSPACE is active', advice })).toBe(
    'REFUSED disarm: nothing was changed: NOSPACE is active:\n  etcdoc disarm nospace\n',
  );
});
