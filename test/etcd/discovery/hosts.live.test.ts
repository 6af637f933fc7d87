import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { type HostFixture, hosts } from '../../../lab/hosts/host-trees.ts';
import { writeHost } from '../../../lab/hosts/write-host.ts';
import { runProgram } from '../../../lab/program/program.ts';
import { distributionProbes } from '../../../src/etcd/discovery/discover.ts';
import { runAsNobody } from '../../cli/as-nobody.ts';

const base = mkdtempSync(join(tmpdir(), 'etcdoc-hosts-'));
afterAll(() => rmSync(base, { recursive: true, force: true }));

const writeHostTree = async (row: HostFixture): Promise<string> => {
  const root = join(base, row.tree);
  await writeHost(root, row);
  return root;
};

test('every fixture tree has a test case', () => {
  const trees = readdirSync(fileURLToPath(new URL('../../fixtures/hosts', import.meta.url)));
  expect(hosts.map(({ tree }) => tree).sort()).toEqual(trees.sort());
});

describe.each(hosts)('the $tree host', (row) => {
  test('is reported by etcdoc discover', async () => {
    const root = await writeHostTree(row);
    const { code, stdout, stderr } = await runProgram(['discover', '-o', 'json', '--host-root', root]);
    expect({ code, stderr }).toEqual({ code: row.found === undefined ? 1 : 0, stderr: '' });
    const { chosen, advice, candidates, certificates } = JSON.parse(stdout.replaceAll(root, ''));
    expect(stdout.includes('PRIVATE KEY')).toBe(false);
    expect(candidates.length).toBeGreaterThanOrEqual(distributionProbes.length);
    if (row.found === undefined) {
      expect({ chosen, advice }).toEqual({ chosen: null, advice: row.advice });
    } else {
      const { distribution, path, endpoints, metricsUrls = [], cert, key, dataDir, walDir } = row.found;
      const { certificateFiles, unreadFiles = [], member: _member, ...said } = chosen;
      for (const { path } of unreadFiles) expect(existsSync(join(root, path))).toBe(false);
      const tls = cert === undefined ? {} : { ca: row.ca, cert, key };
      expect(said).toEqual({
        distribution,
        path,
        endpoints,
        metricsUrls,
        tls,
        ...(dataDir !== undefined && { dataDir }),
        ...(walDir !== undefined && { walDir }),
      });
      if (row.found.certificates !== undefined) {
        expect(certificateFiles.map(({ what }: { what: string }) => what)).toEqual(row.found.certificates);
        expect(certificates).toHaveLength(row.found.certificates.length);
      }
    }
    const text = await runProgram(['discover', '--host-root', root]);
    for (const words of row.says ?? [row.found === undefined ? 'no etcd found: ' : '* found '])
      expect(text.stdout).toContain(words);
  });

  test.each([
    ['while etcd is down', false],
    ['while etcd runs', true],
  ])('gives an unprivileged user the same result or advice to run as root: %s', async (_, runs) => {
    const root = join(base, `${row.tree}-${runs}`);
    // An etcd that runs as its own service has its settings in environment variables.
    const own = { pid: 900, words: ['/usr/bin/etcd'], environment: ['ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1'] };
    const processes = [...(row.processes ?? []), ...(runs ? [own] : [])];
    await writeHost(root, { ...row, processes });
    for (const path of readdirSync(root, { recursive: true, encoding: 'utf8' }))
      if (/(^proc\/\d+\/environ|[.-]key(\.pem)?)$/.test(path)) chmodSync(join(root, path), 0o400);
    const { stdout } = await runAsNobody(base, ['discover', '-o', 'json', '--host-root', root]);
    const { chosen, advice } = JSON.parse(stdout.replaceAll(root, ''));
    if (chosen !== null) expect(chosen.endpoints).toEqual(row.found?.endpoints);
    else if (row.found !== undefined)
      expect(advice).toMatch(/ is possibly installed: permission denied: .*: run as root$/);
  });
});
