import { expect, test } from 'vitest';
import { makeSample } from '../../../lab/samples/samples.ts';
import type { TlsErrorCode } from '../../../src/model/sample/sample.ts';
import { tlsErrorCodes } from '../../../src/model/sample/sample.ts';
import { makeView } from './views.ts';

function findCauses(...codes: readonly (TlsErrorCode | undefined)[]) {
  const endpoints = codes.map((code, index) => ({
    endpoint: `https://m${index}:2379`,
    error: { kind: 'tls', code, text: `the error of m${index}:2379` } as const,
  }));
  return makeView([{ ...makeSample({ seconds: 0, members: {} }), clusterId: undefined, endpoints }]).causes;
}

test('each TLS error has its own headline, and only an expiry on the server forbids a restart', () => {
  const codes = [...tlsErrorCodes, undefined];
  expect(new Set(codes.map((code) => findCauses(code)[0]?.headline)).size).toBe(codes.length);
  expect(codes.filter((code) => findCauses(code)[0]?.dont)).toEqual(['server-cert-expired', 'server-ca-expired']);
});

test('a new CA file on the local host confirms the guess about the other members', () => {
  const [cause] = findCauses('shared-ca-unknown', 'ca-not-reloaded', 'shared-ca-unknown');
  expect(cause?.headline).toBe('The members still trust the old CA.');
  expect(cause?.why.filter((line) => line.includes('the error of'))).toHaveLength(1);
});
