import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { writeHostFile } from '../../../../lab/hosts/write-host.ts';
import { openHost } from '../../../../src/etcd/discovery/host-files.ts';
import { readUnitLaunch } from '../../../../src/etcd/discovery/next-start.ts';
import { isUnitMasked, readUnit } from '../../../../src/etcd/discovery/systemd/read-unit.ts';
import { parseUnitEnvFile, splitUnitValue } from '../../../../src/etcd/discovery/systemd/unit-syntax.ts';
import { arbitraryUnitFiles } from './unit-arbitraries.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcdoc-unit-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const writeFiles = (files: Readonly<Record<string, string>>) => {
  for (const [file, text] of Object.entries(files)) writeHostFile(join(root, file), text);
};
const link = (target: string, path: string) => {
  writeHostFile(join(root, `${dirname(path)}/.kept`), '');
  symlinkSync(target, join(root, path));
};
const read = (name = 'etcd.service') => readUnit(openHost(root), name);
const adminDirectory = '/etc/systemd/system';
const vendorDirectory = '/usr/lib/systemd/system';
const buildService = (words: string) => `[Service]\nExecStart=/usr/bin/etcd ${words}\n`;

test('a unit that is no instance has no template to search for', () => {
  writeFiles({ [`${adminDirectory}/undefined`]: buildService('--a') });
  expect(read()).toBeUndefined();
});

describe('command arguments', () => {
  test.each([
    ['a comment within continued lines is no part of it', '--a=A \\\n# --a=B \\\n; --a=C\n --b=1', ['--a=A', '--b=1']],
    ['a line without text ends them', '--a=A \\\n\n--b=1', ['--a=A']],
    ['a comment is not continued', '--a=A\n# x \\\nExecStart=\nExecStart=/usr/bin/etcd --b', ['--b']],
    ['specifiers', '--name=%p-%N-%n-%%-%i --x=%E%S', ['--name=etcd-etcd-etcd.service-%-', '--x=/etc/var/lib']],
    ['quotes and escapes', `"--a=b c" '--d=\\x41' --e="f"`, ['--a=b c', '--d=A', '--e=f']],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the unit that has it
    ['variables', 'Z$A $A ${A} $$A\nEnvironment="A=1 2"', ['Z$A', '1', '2', '1 2', '$A']],
    ['a second command', '--a ; /bin/true --b', ['--a']],
  ])('%s', (_, text, words) => {
    writeFiles({ [`${adminDirectory}/etcd.service`]: buildService(text) });
    expect(read()?.args).toEqual(['/usr/bin/etcd', ...words]);
  });

  test('keep a specifier that only systemd can expand, and the launch is then incomplete', () => {
    const isComplete = (words: string) => {
      writeFiles({ [`${adminDirectory}/etcd.service`]: buildService(words) });
      return readUnitLaunch(openHost(root), 'etcd.service')?.isComplete;
    };
    expect(isComplete('--cert-file=%E/server.crt')).toBe(true);
    expect(isComplete('--cert-file=%d/server.crt')).toBe(false);
    expect(read()?.args).toEqual(['/usr/bin/etcd', '--cert-file=%d/server.crt']);
  });

  test('are taken from the script for a shell script', () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the unit that has it
    const script = 'ExecStart=/bin/sh -c "GOMAXPROCS=$$(nproc) exec /usr/bin/etcd --name=\\"$$A\\" --data-dir ${B}"';
    writeFiles({ [`${adminDirectory}/etcd.service`]: `[Service]\nEnvironment=A=1 B=/b\n${script}\n` });
    expect(read()?.args).toEqual(expect.arrayContaining(['/usr/bin/etcd', '--name=1', '--data-dir', '/b']));
  });
});

describe('drop-ins', () => {
  const sets = (value: string) => `[Service]\nEnvironment=A=${value}\n`;
  const valueOfA = () => read()?.environment.A;

  test('apply in name order, regardless of directory', () => {
    writeFiles({
      [`${vendorDirectory}/etcd.service`]: buildService(''),
      [`${adminDirectory}/etcd.service.d/10-a.conf`]: sets('early'),
    });
    writeFiles({ [`${vendorDirectory}/etcd.service.d/50-b.conf`]: sets('late') });
    expect(valueOfA()).toBe('late');
  });

  test('an empty file or a link to /dev/null masks the packaged drop-in', () => {
    writeFiles({
      [`${vendorDirectory}/etcd.service`]: buildService(''),
      [`${vendorDirectory}/etcd.service.d/a.conf`]: sets('vendor'),
    });
    writeFiles({
      [`${vendorDirectory}/etcd.service.d/b.conf`]: sets('vendor'),
      [`${adminDirectory}/etcd.service.d/a.conf`]: '',
    });
    link('/dev/null', `${adminDirectory}/etcd.service.d/b.conf`);
    expect(valueOfA()).toBeUndefined();
  });

  test("a unit's drop-in overrides one of the same name for all services", () => {
    writeFiles({
      [`${adminDirectory}/etcd.service`]: buildService(''),
      [`${adminDirectory}/service.d/50.conf`]: sets('all'),
    });
    expect(valueOfA()).toBe('all');
    writeFiles({ [`${vendorDirectory}/etcd.service.d/50.conf`]: sets('this') });
    expect(valueOfA()).toBe('this');
  });

  test('an empty value resets earlier values', () => {
    writeFiles({
      [`${vendorDirectory}/etcd.service`]: `${buildService('--old')}EnvironmentFile=/etc/old\nEnvironment=A=1\n`,
      '/etc/old': 'B=1\n',
      [`${adminDirectory}/etcd.service.d/a.conf`]: `[Service]\nEnvironmentFile=\nEnvironment=\nExecStart=\nExecStart=/opt/etcd --new\n`,
    });
    expect(read()).toMatchObject({ args: ['/opt/etcd', '--new'], environment: {}, environmentFiles: [] });
  });
});

describe('the unit', () => {
  test('is read from the packaged file if it is masked', () => {
    writeFiles({ [`${vendorDirectory}/etcd.service`]: buildService('') });
    expect(isUnitMasked(openHost(root), 'etcd.service')).toBe(false);
    link('/dev/null', `${adminDirectory}/etcd.service`);
    expect(isUnitMasked(openHost(root), 'etcd.service')).toBe(true);
    expect(read()?.path).toBe(`${vendorDirectory}/etcd.service`);
  });

  test('resolves an alias to the target and its name', () => {
    writeFiles({
      [`${vendorDirectory}/etcd3.service`]: buildService('--name=%p'),
      [`${adminDirectory}/etcd3.service.d/a.conf`]: '[Service]\nEnvironment=A=1',
    });
    link(`${vendorDirectory}/etcd3.service`, `${adminDirectory}/etcd.service`);
    expect(read()).toMatchObject({ args: ['/usr/bin/etcd', '--name=etcd3'], environment: { A: '1' } });
  });

  test('uses the instance name for a template', () => {
    writeFiles({
      [`${adminDirectory}/etcd@.service`]: buildService('--name=%i'),
      [`${adminDirectory}/etcd@.service.d/a.conf`]: '[Service]\nEnvironment=A=%p',
    });
    expect(read('etcd@two.service')).toMatchObject({
      args: ['/usr/bin/etcd', '--name=two'],
      environment: { A: 'etcd' },
    });
  });
});

describe('environment files', () => {
  test('support specifiers and wildcards in their paths', () => {
    writeFiles({
      [`${adminDirectory}/etcd.service`]: `${buildService('')}EnvironmentFile=-/etc/%p/*.env\nEnvironmentFile=-/etc/none\n`,
    });
    writeFiles({
      '/etc/etcd/1.env': 'A=1\nB=1',
      '/etc/etcd/2.env': 'A=2',
      '/etc/etcd/.3.env': 'A=3',
      '/etc/etcd/x': 'A=4',
    });
    expect(read()).toMatchObject({
      environment: { A: '2', B: '1' },
      environmentFiles: ['/etc/etcd/1.env', '/etc/etcd/2.env'],
    });
  });

  test("use the mounted host's hostname, not the local one", () => {
    writeFiles({
      [`${adminDirectory}/etcd.service`]: `[Service]\nEnvironment=A=%H`,
      '/etc/hostname': 'node-1.example.net\n',
    });
    expect(read()?.environment.A).toBe('node-1.example.net');
    expect(hostname()).not.toBe('node-1.example.net');
  });

  test.each([
    ['A=1\nexport B=2\nC="a b" \n D = x  y \n', { A: '1', C: 'a b', D: 'x  y' }],
    ['# A=1\n; B=2\nA\nC=$A\n1=2', { C: '$A' }],
    [`A='1\n2'\nB="\\$x\\a\\\n"\nC=a"b"`, { A: '1\n2', B: '$x\\a', C: 'a"b"' }],
    ['A=a\\\nb\nB=\\ c\\ \nC=a \\"b ', { A: 'ab', B: ' c ', C: 'a "b' }],
    ['A=\nB=""\r\nA=2\r\n', { A: '2', B: '' }],
  ])('%j', (text, values) => expect(parseUnitEnvFile(text)).toEqual(values));
});

const anyText = fc.string({ unit: fc.constantFrom(...`ab \t\n"'\\$%#;=é`) });

test('quoted arguments round-trip', async () => {
  const quoted = (word: string) => `"${word.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`;
  await fc.assert(
    fc.property(fc.array(anyText), (words) => {
      expect(splitUnitValue(words.map(quoted).join(' '), { isStrict: true })).toEqual(words);
    }),
  );
});

test('variables round-trip through an environment file', async () => {
  const quotes = [
    (value: string) => `'${value.replaceAll("'", `'"'"'`)}'`,
    (value: string) => `"${value.replace(/[\\"$`]/g, '\\$&')}"`,
  ];
  const written = fc.array(fc.tuple(fc.constantFrom('A', 'B', '_c1'), anyText, fc.constantFrom(...quotes)));
  await fc.assert(
    fc.property(written, (variables) => {
      const text = variables.map(([name, value, quote]) => `${name}=${quote(value)}\n`).join('# "\n');
      expect(parseUnitEnvFile(text)).toEqual(Object.fromEntries(variables));
    }),
  );
});

test('no unit file content makes parsing throw', async () => {
  await fc.assert(
    fc.property(arbitraryUnitFiles, ({ unit, environmentFiles }) => {
      writeFiles({ [`${adminDirectory}/etcd.service`]: unit });
      expect(read()?.args.length).toBeGreaterThanOrEqual(0);
      for (const text of Object.values(environmentFiles)) parseUnitEnvFile(text);
    }),
  );
});
