import { expect, test } from 'vitest';
import { isLoopback } from '../../../src/util/address.ts';

test('localhost and loopback addresses are local in any URL form', () => {
  for (const host of ['localhost', 'LocalHost', '127.0.0.1', '127.1.2.3', '::1', '[::1]'])
    expect(isLoopback(host), host).toBe(true);
});

test('a wildcard address reaches the local machine', () => {
  for (const host of ['0.0.0.0', '::', '[::]']) expect(isLoopback(host), host).toBe(true);
});

test('a host name that only starts like a loopback address is remote', () => {
  for (const host of ['', '10.0.0.12', '127.example.org', 'localhost.example.org', '[::2]', '::1:1'])
    expect(isLoopback(host), host).toBe(false);
});
