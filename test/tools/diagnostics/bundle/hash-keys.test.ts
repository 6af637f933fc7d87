import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createWriteCounter } from '../../../../src/etcd/wal/write-counter.ts';
import { createEntryReader } from '../../../../src/logs/parse/read-entries.ts';
import { sumWrites } from '../../../../src/model/view/writes.ts';
import { buildWriteFamilies } from '../../../../src/report/metrics/view-families.ts';
import { setKeyMask } from '../../../../src/text/key-mask.ts';
import { createKeyHasher } from '../../../../src/tools/diagnostics/bundle/hash-keys.ts';
import { formatEtcdRecord } from '../../../../src/tools/diagnostics/bundle/log-records.ts';
import { makeLogLine } from '../log-files.ts';

const hasher = createKeyHasher();
const hash = (key: string, mask = hasher): string => Buffer.from(mask(Buffer.from(key, 'latin1'))).toString('latin1');

describe('a key', () => {
  test.each([
    ['/sessions/alice', '/sessions/'],
    ['/sessions/alice/cart', '/sessions/'],
    ['/sessions/alice0', '/sessions/'],
    ['sessions/alice/', 'sessions/'],
    ['session:alice', 'session:'],
    ['session_alice', 'session_'],
    ['/user-alice/cart', '/user-'],
    ['app.sessions.alice', 'app.'],
    ['user:alice.smith@example.com', 'user:'],
    ['/locks/\xff\x00\x01', '/locks/'],
    ['/9f2c41d7/cart', '/'],
    ['/alice42/cart', '/'],
    ['/kQzXw/cart', '/'],
    ['/alice.smith@example.com/cart', '/'],
    ['fedcbafe-0000-4000-8000-000000000000', ''],
    ['/qwertyuiopasdfghjklz/cart', '/'],
    ['alice', ''],
    ['1234', ''],
    ['\xff\x00\x01', ''],
  ])('%j keeps only %j', (key, prefix) => expect(hash(key).replace(/#[\da-f]{10}$/, '#')).toBe(`${prefix}#`));

  test.each(['/registry/pods/shop/web-1', '/kubernetes.io/minions/a', '/registry0', '/sessions/', '\0', 'etcdoc/lock'])(
    '%j is kept',
    (key) => expect(hash(key)).toBe(key),
  );

  test('has one hash within a bundle, and another in the next', () => {
    const hashes = [hash('/a/\xfe'), hash('/a/\xfe'), hash('/a/\xff'), hash('/a/\xfe', createKeyHasher())];
    expect(hashes.map((one) => hashes.indexOf(one))).toEqual([0, 0, 2, 3]);
  });
});

test('the writers have neither a key nor the ID in its prefix', () => {
  using _ = setKeyMask(hasher);
  const counter = createWriteCounter();
  const keys = ['/sessions/alice/cart', '/sessions/bob/cart'];
  counter.add({ writes: keys.map((key) => ({ kind: 'delete', key: Buffer.from(key), bytes: 1 })) });
  const written = keys.map((key) => ({ key: hash(key) }));
  expect(counter.flush().writers).toMatchObject([{ resource: '/sessions/', keys: written }]);
});

test('/metrics names a resource exactly as a bundle does', () => {
  const segment = fc.constantFrom('sessions', 'alice42', 'Zk3x9QpLm2Vt7Rb8', 'user-17@example.org', 'registry', 'pods');
  const part = fc.tuple(fc.constantFrom('', '/', '/', ':', '_', '.'), segment).map((pair) => pair.join(''));
  const countWrite = (key: string) => {
    const counter = createWriteCounter();
    counter.add({ writes: [{ kind: 'delete', key: Buffer.from(key), bytes: 1 }] });
    return sumWrites([{ seconds: 1, ...counter.flush() }]);
  };
  return fc.assert(
    fc.property(fc.array(part, { minLength: 1, maxLength: 4 }), (parts) => {
      const key = parts.join('');
      const page = JSON.stringify(buildWriteFamilies(countWrite(key)));
      expect(page).toContain(JSON.stringify({ resource: countWrite(hash(key)).writers[0]?.resource }));
      if (!key.startsWith('/registry/')) expect(page).not.toMatch(/alice|Zk3x|17|example/);
    }),
  );
});

describe('a log record', () => {
  function copy(line: string): string {
    using _ = setKeyMask(hasher);
    let text = '';
    const reader = createEntryReader({ isLocal: true }, (entry) => {
      if (entry.kind === 'etcd') text += formatEtcdRecord(entry.line);
    });
    reader.write(line);
    reader.end();
    return text;
  }
  const zap = (fields: object): string => makeLogLine(0, 'apply request took too long', fields, 'warn');
  const legacy = (text: string): string => `2025-03-04 10:00:00.000000 W | ${text}\n`;
  const slow = (request: string): string =>
    legacy(
      `etcdserver: read-only range request ${JSON.stringify(request)} with result "size:4" took too long (1s) to execute`,
    );
  const key = '/sessions/alice';

  test.each([
    ['a range', zap({ request: `key:"${key}" range_end:"${key}0" ` }), key],
    [
      'a transaction',
      zap({ 'request content': `compare:<key:"${key}" > success:<request_put:<key:"${key}" > >` }),
      key,
    ],
    ['escapes', zap({ request: 'key:"/sessions/\\"alice\\377\\xfe\\n\\\\" limit:1' }), '/sessions/"alice\xff\xfe\n\\'],
    ['a truncated request', zap({ request: `key:"${key}` }), key],
    ['the trace of a range', zap({ detail: `{range_begin:${key}; range_end:${key}0; response_count:1; }` }), key],
    ['the trace of a put', zap({ detail: '{key:/sessions/a; b:alice; req_size:9; }' }), '/sessions/a; b:alice'],
    ['an error', zap({ error: `cannot apply key="${key}": too large` }), key],
    ['the end of a permission', zap({ key, 'range-end': key }), key],
    ['the legacy format', slow(`key:"${key}" range_end:"${key}0" `), key],
    ['escapes in the legacy format', slow('key:"/sessions/\\"alice\\377\\\\" '), '/sessions/"alice\xff\\'],
    ['a legacy permission', legacy(`auth: revoked key ${key} from role app`), key],
  ])('has the hash of the stored key in %s', (_, line, stored) => {
    const record = copy(line);
    expect(record).toContain(hash(stored));
    expect(record).not.toContain('alice');
  });

  test('keeps the keys of Kubernetes and the numbers of a trace', () => {
    const detail = '{range_begin:/registry/pods/; range_end:/registry/pods0; response_count:7; }';
    const fields = { detail, request: 'key:"/registry/pods/shop/web-1"', end: '2025-03-04T10:00:00Z' };
    expect(JSON.parse(copy(zap(fields)))).toMatchObject(fields);
  });
});
