import { expect, test } from 'vitest';
import { type MemberPlan, makeSample } from '../../../../lab/samples/samples.ts';
import type { TlsErrorCode } from '../../../../src/model/sample/sample.ts';
import { tlsErrorCodes } from '../../../../src/model/sample/schema/sample-error.ts';
import { toStepTexts } from '../../steps.ts';
import { listSeriousCauses, makeView, simulateView, summarizeCauses } from '../views.ts';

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

test('rejected certificates', () => {
  const text = 'the certificate of the server expired on 2026-11-20';
  const view = simulateView(
    20,
    () => ({ c: { status: false, page: false, error: 'tls' } }),
    () => ({ endpoints: [{ endpoint: 'https://d:2379', error: { kind: 'tls', text } }] }),
  );
  expect(summarizeCauses(listSeriousCauses(view))).toEqual(['certificate c high']);
  expect(view.causes[0]?.evidence.join()).toContain(text);
  expect(toStepTexts(view.causes[0]?.next)[0]).toContain('etcdoc diagnose logs');
});

test('a reason that blocks requests to several members appears once in the evidence', () => {
  const error = { kind: 'tls', text: 'the client certificate c.crt expired on 2026-11-20: renew it' } as const;
  const endpoints = ['https://d:2379', 'https://e:2379'].map((endpoint) => ({ endpoint, error }));
  const view = simulateView(
    4,
    () => ({}),
    () => ({ endpoints }),
  );
  expect(view.causes[0]?.evidence).toEqual([`d:2379, e:2379: ${error.text}`]);
});

test("a handshake that fails everywhere gives no advice to renew others' certificates", () => {
  const refused: MemberPlan = { status: false, page: false, error: 'tls' };
  const next = toStepTexts(simulateView(2, () => ({ a: refused, b: refused, c: refused })).causes[0]?.next);
  expect(next[0]).toContain('etcdoc diagnose logs');
  expect(next.join()).not.toContain('for each file of --cert-file');
});
