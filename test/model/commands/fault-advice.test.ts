import { expect, test } from 'vitest';
import { describeFault } from '../../../src/model/commands/fault-advice.ts';
import { type FaultFact, faultFields } from '../../../src/model/sample/fault-facts.ts';
import type { StartFault } from '../../../src/model/sample/local-node.ts';

const faults = Object.entries(faultFields)
  .filter(([kind]) => kind !== 'worded')
  .map(([kind, names]): StartFault => {
    const fact = { kind, ...Object.fromEntries(names.map((name) => [name, `/etc/${name}.x`])) } as FaultFact;
    return { effect: 'tls', answer: 'no', fact };
  });

test('every fault names its files in full, and without directories in its brief form', () => {
  for (const fault of faults) {
    const { text, brief, remedy } = describeFault(fault);
    expect(`${text} ${remedy}`).not.toContain('undefined');
    expect(brief).toBe(text.replaceAll(/\/etc\/(?=\w+\.x)/g, ''));
  }
});

test("a fault from a distribution's pending settings points to those settings", () => {
  const pending = { files: ['/etc/rancher/k3s/config.yaml'], keys: ['node-ip'] };
  const fact = {
    kind: 'foreign-address',
    address: '10.0.0.9',
    flag: 'listen-peer-urls',
    config: '/generated',
  } as const;
  expect(describeFault({ effect: 'exit', answer: 'no', fact, pending })).toMatchObject({
    brief: 'with the settings in config.yaml, 10.0.0.9 (--listen-peer-urls) is not an address of this host',
    remedy: 'Correct node-ip in /etc/rancher/k3s/config.yaml',
  });
});
