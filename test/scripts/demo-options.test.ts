import { expect, test } from 'vitest';
import { parseDemoOptions } from '../../scripts/demo/options.ts';

test('passes unknown arguments to the program, in order', () => {
  expect(parseDemoOptions(['--window', '30s', '-d', '1'])).toEqual({
    fault: undefined,
    afterSeconds: 10,
    topArgs: ['--window', '30s', '-d', '1'],
  });
});

test('accepts an etcd version', () => {
  expect(parseDemoOptions(['--etcd', '3.7'])).toMatchObject({ etcd: '3.7', topArgs: [] });
});

test('strips its own flags, with or without =', () => {
  const options = {
    fault: expect.objectContaining({ name: 'crash' }),
    afterSeconds: 5,
    topArgs: ['--color', 'never'],
  };
  expect(parseDemoOptions(['--fault', 'kill', '--color', 'never', '--after=5'])).toEqual(options);
  expect(parseDemoOptions(['--color', 'never', '--after', '5', '--fault=kill'])).toEqual(options);
});

test('injects the default fault, unless another one or none is named', () => {
  const readFault = (...args: string[]) => parseDemoOptions(args, 'pause').fault?.aliases;
  expect([readFault(), readFault('--fault=kill'), readFault('--fault=none')]).toEqual([
    expect.arrayContaining(['pause']),
    expect.arrayContaining(['kill']),
    undefined,
  ]);
});
