import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { listPackageFiles } from '../../scripts/package/contents.ts';
import { listCheckoutFiles } from '../../scripts/package/documents.ts';
import { formats } from '../../scripts/package/formats.ts';
import { copyCheckout } from './tools/copied-checkout.ts';
import { findDeadLinks, findDeadMentions, readTree } from './tools/links.ts';

const documents = ['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', 'SECURITY.md', 'docs'].flatMap(listCheckoutFiles);

test('every link resolves in the repository', () => {
  const untracked = ['.git', '.cache', '.reports', 'dist', 'node_modules'];
  const files = readdirSync('.').flatMap((name) => (untracked.includes(name) ? [] : listCheckoutFiles(name)));
  const tree = readTree('.', files);
  const unshipped = [...listCheckoutFiles('contributing'), 'test/fixtures/recordings/README.md'];
  expect(findDeadLinks(tree, [...documents, ...unshipped])).toEqual([]);
  // The packages lack those pages, so CONTRIBUTING.md names them without a link.
  expect(findDeadMentions(readTree('.', ['CONTRIBUTING.md']), tree)).toEqual([]);
});

test.each(formats.map(({ fileName, paths }) => ({ name: fileName('1.2.3', 'x64'), paths })))(
  '$name has all documents, and every link resolves in it',
  ({ paths }) => {
    const files = listPackageFiles(paths, { version: '1.2.3', date: new Date(0), notices: '' });
    const tree = new Map(files.map(({ path, content }) => [path, () => Buffer.from(content).toString()]));
    expect(documents.filter((path) => !tree.has(`share/doc/etcdoc/${path}`))).toEqual([]);
    expect(findDeadLinks(tree)).toEqual([]);
  },
);

test('the npm package has all documents, and every link resolves in it', () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-links-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  copyCheckout(directory);
  // npm 10 runs `prepare`, and so the build, even with --ignore-scripts.
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }));
  const output = execFileSync('npm', ['pack', '--dry-run', '--json', directory], { cwd: directory, encoding: 'utf8' });
  const paths = JSON.parse(output)[0].files.map(({ path }: { path: string }) => path);
  const tree = readTree(directory, paths);
  expect(documents.filter((path) => !tree.has(path))).toEqual([]);
  expect(findDeadLinks(tree)).toEqual([]);
});

test('every page that the code, the units and the manifests mention exists', () => {
  const sources = ['src', 'scripts', 'systemd', 'manifests', 'schema', 'Dockerfile', 'docker-compose.yml'];
  // The output of `npm run gallery`, and a file of Bun.
  const otherFiles = ['times.md', 'LICENSE.md'];
  const tree = readTree('.', sources.flatMap(listCheckoutFiles));
  expect(findDeadMentions(tree, readTree('.', documents), otherFiles)).toEqual([]);
});
