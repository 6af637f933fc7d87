import { expect, test } from 'vitest';
import { createRejectionTally } from '../../../src/tools/diagnostics/rejections.ts';
import { parseOneLine } from '../../logs/parse/entries.ts';

const makeApplyFailure = (request: string, error: string) => ({ msg: 'failed to apply request', request, error });
const put = 'put:<key:"/registry/pods/default/web" value_size:1 >';

function tallyRejections(...lines: readonly object[]) {
  const tally = createRejectionTally();
  for (const line of lines.flatMap((one) => parseOneLine(JSON.stringify({ level: 'warn', ...one })) ?? []))
    tally.add(line);
  return tally.groups();
}

test('groups rejections by error, user and resource, with the client-facing message', () => {
  const denied = makeApplyFailure(`header:<ID:1 username:"u" auth_revision:5 > ${put}`, 'auth: permission denied');
  const login = {
    msg: 'invalid authentication was requested',
    user: 'v',
    error: 'auth: authentication failed, invalid user ID or password',
  };
  expect(tallyRejections(login, denied, denied)).toEqual([
    { message: 'etcdserver: permission denied', user: 'u', resource: 'pods', count: 2 },
    { message: 'etcdserver: authentication failed, invalid user ID or password', user: 'v', count: 1 },
  ]);
});

test('does not retain tokens', () => {
  expect(tallyRejections({ msg: 'invalid auth token', token: 'secret.1' })).toEqual([
    { message: 'etcdserver: invalid auth token', count: 1 },
  ]);
});

test('does not blame a client for a twice-revoked lease or a full database', () => {
  const twice = makeApplyFailure('header:<ID:1 > lease_revoke:<id:4d>', 'lease not found');
  expect(tallyRejections(twice, makeApplyFailure(put, 'etcdserver: no space'))).toEqual([]);
});
