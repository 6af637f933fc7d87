import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { createCommands } from '../../src/model/commands/commands.ts';
import type { MemberView } from '../../src/model/view/view.ts';
import { wrapStep } from '../../src/report/text-layout.ts';

test('a wrapped command is shell-equivalent to its one-line form', () => {
  const words = [...Array.from({ length: 40 }, (_, at) => `word${at}`), "'( sport = :2379 )'", '$(echo "a b")', 'end'];
  const lines = wrapStep({ where: 'on cp-1', command: `ps ${words.join(' ')}` }, '          then:    ');
  expect(lines.split('\n').length).toBeGreaterThan(4);
  for (const line of lines.split('\n')) expect(line.length).toBeLessThanOrEqual(80);
  const pasted = lines.slice(lines.indexOf('ps '));
  const seen = execFileSync('sh', ['-c', `ps() { printf '%s|' "$@"; }; ${pasted}`], { encoding: 'utf8' });
  expect(seen).toBe(`${words.slice(0, 40).join('|')}|( sport = :2379 )|a|b|end|`);
});

test.each(["/x/my pki/it's here", '/x/$HOME/`id`/a "b" c', '/x/b\\ c/(old)', '/x/schlüssel 鍵 für etcd'])(
  'a multi-line command handles files in %s',
  (directory) => {
    const [ca, cert, key] = ['ca.crt', 'client.crt', 'client.key'].map((name) => `${directory}/${name}`);
    const member = { label: 'm1', sample: { endpoint: 'https://10.0.0.11:2379' } } as MemberView;
    const step = createCommands(undefined, { ca, cert, key }).etcdctl(member, 'alarm disarm');
    for (let indent = 10; indent < 60; indent += 7) {
      const lines = wrapStep({ ...step, where: 'on cp-1', remark: 'once' }, ' '.repeat(indent));
      expect(lines.split('\n').length).toBeGreaterThan(3);
      const pasted = lines.slice(lines.indexOf('ETCDCTL_'), lines.lastIndexOf('(once)'));
      const called = `etcdctl() { printf '%s|' "$ETCDCTL_CACERT" "$ETCDCTL_CERT" "$ETCDCTL_KEY" "$@"; }; ${pasted}`;
      const seen = execFileSync('sh', ['-c', called], { encoding: 'utf8' });
      expect(seen).toBe(`${[ca, cert, key, 'alarm', 'disarm'].join('|')}|`);
    }
  },
);

test('prose has no line continuation markers', () => {
  expect(wrapStep('take no other voter down '.repeat(8), 'then: ')).not.toContain('\\');
});
