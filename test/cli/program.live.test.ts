import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startSilentTcp } from '../../lab/fakes/hostile-tcp.ts';
import { listen } from '../../lab/fakes/listen.ts';
import { writeProcess } from '../../lab/hosts/write-host.ts';
import { copyProgram, runProgram } from '../../lab/program/program.ts';
import { eventually } from '../../lab/wait.ts';
import { checkReportShape } from '../report/check-shape.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcdoc-program-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const recording = fileURLToPath(new URL('../fixtures/recordings/basics/healthy-3.ndjson.gz', import.meta.url));
/** Nothing listens on this port. */
const unreachableFlags = ['--endpoints', 'http://127.0.0.1:1'];

describe('a usage error prints one line and exits with 2', () => {
  const config = join(directory, 'config.yaml');
  writeFileSync(config, 'etcd:\n  endpoint: a\n');
  test.each([
    [['chek'], 'etcdoc: unknown command chek: did you mean check? (see etcdoc check --help)\n'],
    [
      ['top', '--intervall', '3'],
      'etcdoc: unknown option ‘--intervall’: did you mean --interval? (see etcdoc top --help)\n'.replace(/[‘’]/g, "'"),
    ],
    [['top', '-d', '0.1'], 'etcdoc: --interval: 0.1 is too short: use 0.5 or more (see etcdoc top --help)\n'],
    [['top', '-o', 'jsn'], 'etcdoc: --output: unknown value jsn: did you mean json? (see etcdoc top --help)\n'],
    [['top', '--at', '2026-11-21T14:00:00Z'], 'etcdoc: --at: it applies only to a replay: add --replay FILE\n'],
    [['check', '--cacert', '/nope'], 'etcdoc: --cacert: cannot read /nope: no such file, check the path\n'],
    [
      ['check', '--config', config],
      `etcdoc: ${config} line 2 (etcd.endpoint): unknown key: did you mean endpoints? (see etcdoc help config)\n`,
    ],
    [['check', '--config', '/nope.yaml'], 'etcdoc: --config: cannot read /nope.yaml: no such file, check the path\n'],
    [
      ['check', '--user', 'root'],
      'etcdoc: --user: no password for root: set ETCDCTL_PASSWORD, because there is no terminal to prompt on\n',
    ],
    [['check', '--replay', '/nope'], 'etcdoc: --replay: cannot read the recording /nope: no such file\n'],
    [
      ['diagnose', 'helth'],
      'etcdoc: unknown diagnostic helth: did you mean health? (see etcdoc diagnose health --help)\n',
    ],
    [
      ['diagnose', 'health', 'object'],
      'etcdoc: diagnose object: KEY is missing: use diagnose object KEY (see etcdoc diagnose object --help)\n',
    ],
    [
      ['record', '/nope/x'],
      'etcdoc: record: cannot record to /nope/x: its directory does not exist: choose a new file\n',
    ],
    [
      ['completion', 'constructor'],
      'etcdoc: unknown shell constructor: valid values are bash, zsh, fish (see etcdoc completion --help)\n',
    ],
    [
      ['completion', 'tcsh'],
      'etcdoc: unknown shell tcsh: valid values are bash, zsh, fish (see etcdoc completion --help)\n',
    ],
  ])('%j', async (args, stderr) => {
    expect(await runProgram(args)).toEqual({ code: 2, stdout: '', stderr });
  });

  test('a file that is not a certificate', async () => {
    const ca = join(directory, 'ca.crt');
    writeFileSync(ca, 'nonsense');
    const result = await runProgram(['check', '--cacert', ca, ...unreachableFlags]);
    expect(result).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringMatching(`^etcdoc: --cacert: ${ca} .*PEM.*\n$`),
    });
  });
});

describe('without a terminal', () => {
  test('prints help without arguments', async () => {
    const { code, stdout, stderr } = await runProgram([]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    for (const word of ['top', 'check', 'diagnose', 'record', 'bundle', 'completion', 'Examples:'])
      expect(stdout).toContain(word);
  });

  test('prints the package version', async () => {
    const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
    const { stdout, ...rest } = await runProgram(['--version']);
    expect(rest).toEqual({ code: 0, stderr: '' });
    expect(stdout.replace(/\+dev\.\w+/, '')).toBe(`${manifest.version}\n`);
  });

  test('top prints one block', async () => {
    const { code, stdout } = await runProgram(['top', '--replay', recording]);
    expect(code).toBe(0);
    expect(stdout.match(/^\d{4}-\d\d-\d\dT/gm)).toHaveLength(1);
  });

  test('top --replay --at starts at that time, with earlier history loaded', async () => {
    const all = await runProgram(['top', '-b', '-o', 'ndjson', '--replay', recording]);
    const moments = all.stdout.trimEnd().split('\n');
    const wanted = moments[moments.length >> 1] ?? '';
    const at = JSON.parse(wanted).at as string;
    const { stdout } = await runProgram(['top', '-b', '-n', '1', '-o', 'ndjson', '--replay', recording, '--at', at]);
    expect(stdout).toBe(`${wanted}\n`);
  });

  test('top -b -n prints n blocks, with a single header for CSV', async () => {
    const { stdout } = await runProgram(['top', '-b', '-n', '3', '-o', 'csv', '--replay', recording]);
    const lines = stdout.trimEnd().split('\n');
    expect(lines).toHaveLength(1 + 3 * 3);
    expect(lines.filter((line) => line.startsWith('at,'))).toHaveLength(1);
  });

  test('diagnose lists the available diagnostics', async () => {
    const { code, stdout } = await runProgram(['diagnose', '-o', 'json']);
    expect(code).toBe(0);
    expect(JSON.parse(stdout).diagnostics.map(({ id }: { id: string }) => id)).toEqual([
      ...[
        'health',
        'writers',
        'keyspace',
        'object',
        'logs',
        'clients',
        'disk',
        'backup',
        'fsync',
        'perf',
        'network',
        'hashkv',
        'defrag-plan',
      ],
    ]);
  });
});

describe('check', () => {
  test('uses the same schema for a recording', async () => {
    const { code, stdout } = await runProgram(['check', '-o', 'json', '--replay', recording]);
    expect(checkReportShape(JSON.parse(stdout))).toEqual([]);
    expect([code, JSON.parse(stdout).exitCode]).toEqual([0, 0]);
  });

  test('ignores missing certificates for a recording', async () => {
    const env = { ETCDCTL_CACERT: '/nope', ETCDCTL_USER: 'root' };
    expect((await runProgram(['check', '--replay', recording], { env })).code).toBe(0);
  });

  test('reads thresholds from environment variables', async () => {
    const env = { FSYNC_LATENCY_SECONDS: '0.0001', MAX_DB_SIZE_BYTES: '1000' };
    const { code, stdout } = await runProgram(['check', '--replay', recording, '-o', 'json'], { env });
    expect(code).toBe(1);
    expect(JSON.parse(stdout).findings).toContainEqual(
      expect.objectContaining({ check: 'wal-fsync-p99', severity: 'critical', threshold: 0.0001 }),
    );
    expect(JSON.parse(stdout).findings).toContainEqual(
      expect.objectContaining({ check: 'db-size', severity: 'critical', threshold: 1000 }),
    );
  });

  test('--once is the same command', async () => {
    const once = await runProgram(['--once', '--replay', recording]);
    expect(once).toEqual(await runProgram(['check', '--replay', recording]));
    expect(once.stdout).toMatch(/^HEALTHY/);
  });

  test('--once reports code 1 when etcd is down, in JSON too', async () => {
    const gone = await listen(createServer());
    await gone.close();
    const { code, stdout } = await runProgram(['--once', '-w', '0.5', '-o', 'json', '--endpoints', gone.url]);
    expect({ code, ...JSON.parse(stdout) }).toMatchObject({ code: 1, exitCode: 1, verdict: 'unknown' });
  });

  test('reports member addresses and what is known about their release', async () => {
    const { stdout } = await runProgram(['check', '-v', '--replay', recording]);
    expect(stdout).toMatch(/\nMEMBER .*\nCLUSTER\n.*\n +\S+ +id [\da-f]+, peer http.*\nADVISORIES\n/s);
    expect(stdout).not.toContain('FINDINGS');
    const { members } = JSON.parse((await runProgram(['check', '--replay', recording, '-o', 'json'])).stdout);
    const [{ id, peerUrls, clientUrls }] = members;
    expect(stdout.replace(/\s+/g, ' ')).toContain(`id ${id}, peer ${peerUrls[0]}, client ${clientUrls[0]}`);
  });

  test('exits with 3 and a reason if no member is reachable', async () => {
    const { code, stdout } = await runProgram(['check', '--window', '0.5', ...unreachableFlags]);
    expect(code).toBe(3);
    expect(stdout).toMatch(/^UNKNOWN/);
    expect(stdout).toContain('http://127.0.0.1:1');
    const json = await runProgram(['check', '--window', '0.5', '-o', 'json'], {
      env: { ETCDCTL_ENDPOINTS: '127.0.0.1:1' },
    });
    expect(JSON.parse(json.stdout)).toMatchObject({ verdict: 'unknown', exitCode: 3 });
    expect(checkReportShape(JSON.parse(json.stdout))).toEqual([]);
  });

  describe('against a port that accepts connections but never responds', () => {
    let server: Server;
    beforeAll(
      () =>
        new Promise<void>((resolve) => {
          server = createServer(() => {}).listen(0, '127.0.0.1', resolve);
        }),
    );
    afterAll(() => void server.close());

    test('exits without hanging', async () => {
      const address = server.address();
      const port = typeof address === 'object' ? address?.port : undefined;
      const { code } = await runProgram([
        'check',
        '--window',
        '0.5',
        '--command-timeout',
        '1s',
        '--endpoints',
        `127.0.0.1:${port}`,
      ]);
      expect(code).toBe(3);
    });
  });

  test('gives diagnose the same error', async () => {
    const { code, stdout, stderr } = await runProgram(['diagnose', 'health', '--window', '0.5', ...unreachableFlags]);
    expect({ code, stdout }).toEqual({ code: 3, stdout: '' });
    expect(stderr).toMatch(/^etcdoc: all members are unreachable: http:\/\/127\.0\.0\.1:1: .*\n$/);
  });

  test('Ctrl-C interrupts diagnose while it waits for a response', async () => {
    const silent = await startSilentTcp();
    onTestFinished(() => silent.close());
    const interrupt = new AbortController();
    const endpoint = silent.url;
    const args = ['diagnose', 'health', '--command-timeout', '10m', '--dial-timeout', '10m', '--endpoints', endpoint];
    const result = runProgram(args, { signal: interrupt.signal });
    await eventually(() => silent.accepted() > 0, { label: 'a question' });
    interrupt.abort();
    expect(await result).toEqual({ code: 130, stdout: '', stderr: '' });
  });
});

describe('env', () => {
  const exported = 'export ETCDCTL_ENDPOINTS=http://127.0.0.1:1;\n';

  test('keeps explicit endpoints when none responds, and explains why', async () => {
    const { stderr, ...result } = await runProgram(['env', ...unreachableFlags]);
    expect(result).toEqual({ code: 3, stdout: exported });
    expect(stderr).toMatch(
      /^etcdoc: all voters are unreachable, so the given or discovered endpoints are exported: http:\/\/127\.0\.0\.1:1: .*refused.*\n$/,
    );
  });

  test('exports nothing if nothing was configured or discovered', async () => {
    // The flag selects https, so a plain-text etcd on the default port of the test machine is not found.
    const { stderr, ...result } = await runProgram(['env', '--insecure-skip-tls-verify']);
    expect(result).toEqual({ code: 3, stdout: '' });
    expect(stderr).toMatch(
      /^etcdoc: there is nothing to export: (no etcd was found|https:\/\/127\.0\.0\.1:2379: ).*\n$/,
    );
  });

  test('sends no request with --no-expand', async () => {
    const result = await runProgram(['env', '--no-expand', ...unreachableFlags]);
    expect(result).toEqual({ code: 0, stdout: exported, stderr: '' });
  });

  test('omits endpoints that must not receive the password', async () => {
    const host = join(directory, 'host-of-mallory');
    const words = ['etcd', '--listen-client-urls=http://127.0.0.1:1'];
    writeProcess(host, { pid: 7, words, uid: 4_000_002 });
    const { stderr, ...result } = await runProgram(['env', '--user', 'root:secret', '--host-root', host]);
    expect(result).toEqual({ code: 2, stdout: '' });
    expect(stderr).toMatch(
      /^etcdoc: the password is not sent to an address taken from a process of uid 4000002: .*\n$/,
    );
  });

  test('does not wait for the command timeout if a server accepts but never responds', async () => {
    const silent = await startSilentTcp();
    try {
      const { stdout } = await runProgram(['env', '--endpoints', silent.url, '--command-timeout', '1h']);
      expect(stdout).toBe(`export ETCDCTL_ENDPOINTS=${silent.url};\n`);
    } finally {
      await silent.close();
    }
  });
});

describe('output that is closed early', () => {
  test('exits silently with the verdict', async () => {
    const result = await runProgram(['top', '-b', '-d', '0.5', ...unreachableFlags], { closeAfter: 1 });
    expect({ code: result.code, stderr: result.stderr }).toEqual({ code: 3, stderr: '' });
  });
});

describe('record', () => {
  test('creates an owner-only file that check can read, and never overwrites', async () => {
    const path = join(directory, 'r.ndjson');
    expect((await runProgram(['record', path, '-n', '2', '-d', '0.5', ...unreachableFlags])).code).toBe(3);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect((await runProgram(['check', '--replay', path])).code).toBe(3);
    expect(await runProgram(['record', path, ...unreachableFlags])).toMatchObject({
      code: 2,
      stderr: `etcdoc: record: cannot record to ${path}: the file already exists and will not be overwritten: choose a new file\n`,
    });
  });
});

describe('completion', () => {
  test('completes commands, flags and ids in bash', async () => {
    const { stdout } = await runProgram(['completion', 'bash']);
    const complete = (...words: string[]) =>
      spawnSync(
        'bash',
        [
          '-c',
          `${stdout}\nCOMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length - 1}; _etcdoc; printf '%s\\n' "\${COMPREPLY[@]}"`,
        ],
        { encoding: 'utf8' },
      )
        .stdout.trim()
        .split('\n');
    expect(complete('etcdoc', 'disc')).toEqual(['discover']);
    expect(complete('etcdoc', 'diagnose', 'ha')).toEqual(['hashkv']);
    expect(complete('etcdoc', 'diagnose', 'object', 'h')).toEqual(['']);
    expect(complete('etcdoc', 'top', '--gl')).toEqual(['--glyphs']);
    expect(complete('etcdoc', 'check', '--insec')).toEqual(['--insecure-skip-tls-verify']);
  });

  test.each(['zsh', 'fish'])('lists every command for %s', async (shell) => {
    const { code, stdout } = await runProgram(['completion', shell]);
    expect(code).toBe(0);
    for (const word of ['top', 'check', 'diagnose', 'record', 'bundle', 'completion', 'hashkv', 'discovery-srv'])
      expect(stdout).toContain(word);
  });
});

test('files in the working directory set no variables and are not executed', async () => {
  const cwd = join(directory, 'somebody');
  mkdirSync(cwd);
  writeFileSync(join(cwd, '.env'), 'ETCDOC_ENDPOINTS=http://127.0.0.1:7\n');
  writeFileSync(join(cwd, 'bunfig.toml'), 'preload = ["./code.js"]\n');
  writeFileSync(join(cwd, 'code.js'), "console.log('run');\n");
  const { code, stdout } = await runProgram(['check', '--quick'], { cwd });
  expect(code).toBe(3);
  expect(stdout).toContain('127.0.0.1:2379');
  expect(stdout).not.toMatch(/127\.0\.0\.1:7\b|^run$/m);
});

test('runs as a single file without node_modules', async () => {
  const [file, ...words] = await copyProgram(join(directory, 'etcdoc.mjs'));
  const args = [...words, 'top', '-b', '-n', '1', '-o', 'line', '--replay', recording];
  const { status, stdout, stderr } = spawnSync(file, args, { cwd: directory, env: {}, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  expect(stdout).toMatch(/3\/3 OK L=cp-/);
});

/** Starts a server that counts connections and closes each one immediately. */
async function startClosingServer() {
  let count = 0;
  const listening = await listen(
    createServer((socket) => {
      count += 1;
      socket.destroy();
    }),
  );
  return { ...listening, accepted: () => count };
}

test('ignores proxy variables for gRPC and metrics, with or without TLS', async () => {
  const [proxy, etcd] = [await startClosingServer(), await startClosingServer()];
  try {
    const names = ['HTTP_PROXY', 'HTTPS_PROXY', 'ALL_PROXY', 'http_proxy', 'https_proxy', 'all_proxy', 'grpc_proxy'];
    const env = { NODE_USE_ENV_PROXY: '1', ...Object.fromEntries(names.map((name) => [name, proxy.url])) };
    for (const endpoint of [etcd.url, etcd.url.replace('http:', 'https:')]) {
      const before = etcd.accepted();
      const flags = ['--endpoints', endpoint, '--metrics-urls', endpoint];
      expect((await runProgram(['check', '--window', '0.5', ...flags], { env })).code).toBe(3);
      expect(etcd.accepted() - before).toBeGreaterThan(1);
    }
    expect(proxy.accepted()).toBe(0);
    // Positive control: a client that honours these variables does connect to the proxy.
    const asks = 'fetch(process.argv[1]).catch(() => undefined)';
    const child = spawn(process.execPath, ['-e', asks, etcd.url], { env, stdio: 'ignore' });
    await new Promise((resolve) => child.on('close', resolve));
    expect(proxy.accepted()).toBeGreaterThan(0);
  } finally {
    await Promise.all([proxy.close(), etcd.close()]);
  }
});
