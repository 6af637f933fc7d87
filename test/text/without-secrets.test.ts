import { expect, test } from 'vitest';
import { redactUrls } from '../../src/text/clean.ts';

test.each([
  ['http://root:s3cret@10.0.0.1:2379 refused', 'http://10.0.0.1:2379 refused'],
  ['https://root:p@ss@w0rd@cp-1/metrics', 'https://cp-1/metrics'],
  ['(https://cp-1/metrics?token=s3cret).', '(https://cp-1/metrics?...).'],
  ['https://cp-1/metrics?mail=a@b, then x@y', 'https://cp-1/metrics?..., then x@y'],
])('%s is redacted to %s, idempotently', (text, wanted) => {
  expect(redactUrls(text)).toBe(wanted);
  expect(redactUrls(redactUrls(text))).toBe(wanted);
});
