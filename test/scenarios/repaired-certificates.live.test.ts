import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { resolveProgramCommand, resolveProgramFile } from '../../lab/program/program.ts';
import { pemVariants } from '../system/pem/pem-variants.ts';

// Runs the fix that each error suggests, and checks that etcdoc and etcdctl reach a real etcd with the new file.

type Role = 'ca' | 'cert' | 'key';
const roles = ['ca', 'cert', 'key'] as const;

let cluster: LabCluster;
let forms: readonly (readonly string[])[] = [];
beforeAll(async () => {
  cluster = await startCluster({ members: 1, tls: 'mtls' });
  forms = [await resolveProgramCommand(), [process.execPath, await resolveProgramFile('bundle.mjs')]];
});
afterAll(() => cluster.stop());

/** Creates a directory with valid `ca`, `cert` and `key` files, and returns functions that run commands in it. */
function createWorkspace() {
  const cwd = mkdtempSync(join(cluster.directory, 'files-'));
  for (const role of roles) copyFileSync(cluster.tls?.[role] ?? '', join(cwd, role));
  const env = {
    PATH: process.env.PATH,
    HOME: cwd,
    ETCDOC_HOST_ROOT: cwd,
  };
  const run = ([program = '', ...words]: readonly string[]) =>
    spawnSync(program, words, { cwd, env, encoding: 'utf8' });
  const flags = (role: Role, path: string) => {
    const files = { ca: 'ca', cert: 'cert', key: 'key', [role]: path };
    return ['--endpoints', cluster.endpoints.join(), '--cacert', files.ca, '--cert', files.cert, '--key', files.key];
  };
  return {
    cwd,
    /** Runs without a terminal, so that each password is read from stdin. */
    shell: (line: string) => {
      const { status, stderr } = run(['setsid', '-w', 'sh', '-c', `umask 022; yes secret1 | { ${line}; }`]);
      expect(status, `${line}: ${stderr}`).toBe(0);
    },
    etcdoc: (command: string, role: Role, path: string, form = forms[0] ?? []) =>
      run([...form, ...command.split(' '), ...flags(role, path)]),
    etcdctl: (role: Role, path: string) => run(['etcdctl', ...flags(role, path), 'member', 'list']).status,
  };
}

type Workspace = ReturnType<typeof createWorkspace>;
const wrong = "it's wrong";
const flagByRole = { ca: '--cacert', cert: '--cert', key: '--key' };

function expectFixWorks({ cwd, shell, etcdoc, etcdctl }: Workspace, role: Role, errorText: string): void {
  const [, command = expect.fail(errorText)] = /:\s+((?:\(umask|openssl|mkdir|cat) .*)\n$/.exec(errorText) ?? [];
  const [before, original] = [readdirSync(cwd), readFileSync(join(cwd, wrong))];
  shell(command);
  expect(readFileSync(join(cwd, wrong))).toEqual(original);
  const made = readdirSync(cwd).filter((name) => !before.includes(name) && !name.startsWith('.'));
  if (role === 'key') for (const name of made) expect(statSync(join(cwd, name)).mode & 0o077).toBe(0);
  const [name = ''] = made.filter((one) => !one.endsWith('.p12'));
  const path = statSync(join(cwd, name)).isDirectory() ? join(name, role) : name;
  expect(etcdoc('env', role, path)).toMatchObject({ status: 0, stderr: '' });
  expect(etcdctl(role, path)).toBe(0);
}

/** The `make` commands whose error was already compared on both runtimes. One role per command is enough. */
const compared = new Set<string>();

/** Returns the error for the file that `make` writes. */
function captureError({ shell, etcdoc }: Workspace, role: Role, make: string): string {
  shell(`{ ${make.replaceAll('FILE', role)}; } > "${wrong}"`);
  const { status, stdout, stderr } = etcdoc('check', role, wrong);
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toMatch(new RegExp(`^etcdoc: ${flagByRole[role]}: ${wrong} [^\n]+\n(  [^\n]+\n)?$`));
  if (!compared.has(make)) expect(etcdoc('check', role, wrong, forms[1]).stderr).toBe(stderr);
  compared.add(make);
  return stderr;
}

const p12 = 'openssl pkcs12 -export -in cert -inkey key -certfile ca -name etcd -passout pass:secret1';
const pkcs7 = 'openssl crl2pkcs7 -nocrl -certfile FILE';
const locked = '-in key -passout pass:secret1';
const toBase64Command = (name: string) => `$(base64 -w0 ${name})`;
const secret = `printf 'kind: Secret\\ndata:\\n  ca.crt: %s\\n  tls.crt: %s\\n  tls.key: %s\\n' ${roles.map(toBase64Command).join(' ')}`;
const kubeconfig = `printf '{"kind":"Config","clusters":[{"cluster":{"certificate-authority-data":"%s"}}],"users":[{"user":{"client-certificate-data":"%s","client-key-data":"%s"}}]}' ${roles.map(toBase64Command).join(' ')}`;
const hasProgram = (program: string) => spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
const jks = `${p12} > all.p12; keytool -importkeystore -srckeystore all.p12 -srcstorepass secret1 -destkeystore all.jks -deststoretype jks -deststorepass secret1 >&2; cat all.jks`;

const fixableCases: readonly (readonly [cause: string, roles: readonly Role[], make: string])[] = [
  ['a DER certificate', ['ca', 'cert'], 'openssl x509 -in FILE -outform der'],
  ['a DER private key', ['key'], 'openssl pkey -in key -outform der'],
  ['a DER private key', ['key'], 'openssl pkcs8 -topk8 -nocrypt -in key -outform der'],
  ['a PKCS#12 file (.p12, .pfx), not', roles, p12],
  ['with an old cipher', roles, `${p12} -legacy`],
  ['PKCS#7', ['ca', 'cert'], pkcs7],
  ['PKCS#7', ['ca'], `${pkcs7} -outform der`],
  ['a Java keystore', hasProgram('keytool') ? ['ca', 'key'] : [], jks],
  ['an encrypted key', ['key'], `openssl pkcs8 -topk8 ${locked}`],
  ['an encrypted key', ['key'], `openssl pkcs8 -topk8 ${locked} -outform der`],
  ['an encrypted key', ['key'], `openssl ec -aes128 ${locked}`],
  ['base64', ['ca', 'key'], 'base64 FILE'],
  ['base64', ['key'], 'base64 -w0 FILE | iconv -t UTF-16'],
  ['the base64 encoding of a DER certificate', ['ca'], 'grep -v -e ----- FILE'],
  ['the base64 encoding of a DER private key', ['key'], 'grep -v -e ----- FILE'],
  ['a Kubernetes Secret', roles, secret],
  ['a Kubernetes Secret', ['key'], `${secret} | sed 's/$/\\r/' | iconv -t UTF-16`],
  ['a kubeconfig', roles, kubeconfig],
  ['breaks', ['ca', 'key'], `awk '{ printf "%s\\\\n", $0 }' FILE`],
  ['breaks', ['cert'], `printf '{"pem":"'; awk '{ printf "%s\\\\r\\\\n", $0 }' FILE; echo '"}'`],
  ['a gzip file', ['ca', 'key'], 'gzip -c FILE'],
  ['a tar archive', ['key'], 'chmod 644 key; tar -c ca cert key'],
  ['a zip archive', hasProgram('unzip') ? ['key'] : [], 'zip -q - ca cert key'],
];

test.each(fixableCases.flatMap(([cause, some, make]) => some.map((role) => [cause, role, make] as const)))(
  '%s as %s',
  (cause, role, make) => {
    const here = createWorkspace();
    const errorText = captureError(here, role, make);
    expect(errorText).toContain(cause);
    expectFixWorks(here, role, errorText);
  },
);

test.each<[string, Role, string]>([
  ['it is a certificate signing request (CSR)', 'cert', 'openssl req -new -key key -subj /CN=a'],
  ['it is a certificate signing request (CSR)', 'cert', 'openssl req -new -key key -subj /CN=a -outform der'],
  ['it is a public key', 'key', 'openssl pkey -in key -pubout -outform der'],
  ['it is a DER private key', 'ca', 'openssl genrsa 2048 | openssl rsa -traditional -outform der'],
  ['it is a DER certificate', 'key', 'openssl x509 -in cert -outform der'],
  ['is not the key of cert', 'key', 'openssl genrsa 2048'],
  ['is truncated (no END line', 'key', 'head -2 key'],
])('%s, as %s, cannot be converted', (cause, role, make) => {
  const errorText = captureError(createWorkspace(), role, make);
  expect(errorText).toContain(cause);
  expect(errorText).not.toContain('openssl');
});

test.each(
  Object.entries(pemVariants).flatMap(([name, save]) =>
    (['ca', 'key'] as const).map((role) => [name, role, save] as const),
  ),
)('%s as %s is read, and exported only where etcdctl reads it too', (_, role, save) => {
  const here = createWorkspace();
  writeFileSync(join(here.cwd, wrong), save(readFileSync(join(here.cwd, role), 'utf8')));
  const { status, stdout, stderr } = here.etcdoc('env', role, wrong);
  expect(stderr).not.toContain('all voters are unreachable');
  if (here.etcdctl(role, wrong) === 0) return expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toContain(`etcdoc: ${flagByRole[role]}: etcdctl cannot read ${wrong}`);
  expectFixWorks(here, role, stderr);
});

test.each(['cat ca key', 'openssl x509 -in ca -trustout -addtrust serverAuth'])('reads a CA written by %s', (make) => {
  const here = createWorkspace();
  here.shell(`${make} > "${wrong}"`);
  const { status, stderr } = here.etcdoc('env', 'ca', wrong);
  expect([status, here.etcdctl('ca', wrong) === 0]).toEqual([2, false]);
  expectFixWorks(here, 'ca', stderr);
});
