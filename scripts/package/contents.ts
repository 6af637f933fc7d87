import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createProgram } from '../../src/cli/command-line.ts';
import { completionScripts } from '../../src/cli/run/setup/completion.ts';
import { configExample } from './config-example.ts';
import { listDocuments } from './documents.ts';
import { renderManPage } from './man-page.ts';

/** `path` is relative to the install prefix unless it starts with a slash. */
export type PackageFile = {
  readonly path: string;
  readonly content: string | Uint8Array;
  /** An upgrade preserves the administrator's changes to this file. */
  readonly isConfig?: boolean;
};

/** The paths that differ between package formats. */
export type InstallPaths = {
  readonly prefix: '/usr' | '/usr/local';
  /** The directory in which the distribution's zsh looks for completions. */
  readonly zsh: 'vendor-completions' | 'site-functions';
};

export type Release = { readonly version: string; readonly date: Date; readonly notices: string };

const root = join(import.meta.dirname, '../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** Returns every installed file except the executable. */
export function listPackageFiles(
  { prefix, zsh }: InstallPaths,
  { version, date, notices }: Release,
): readonly PackageFile[] {
  const program = createProgram();
  const renderCompletion = (shell: string) => completionScripts[shell]?.(program) ?? '';
  const units = readdirSync(join(root, 'systemd')).filter((name) => /\.(service|path)$/.test(name));
  const dropIns = readdirSync(join(root, 'systemd')).filter((name) => name.endsWith('.conf'));
  // The units in systemd/ search PATH, but a packaged unit must run the package's executable.
  const renderUnit = (name: string) =>
    read(`systemd/${name}`)
      .replace(/\/bin\/sh -c 'exec etcdoc ([^']*)'/g, `${prefix}/bin/etcdoc $1`)
      .replaceAll('file:/usr/share/', `file:${prefix}/share/`);
  return [
    // Unlike the gzip command, zlib stores no timestamp or file name.
    { path: 'share/man/man1/etcdoc.1.gz', content: gzipSync(renderManPage(program, version, date), { level: 9 }) },
    { path: 'share/bash-completion/completions/etcdoc', content: renderCompletion('bash') },
    { path: `share/zsh/${zsh}/_etcdoc`, content: renderCompletion('zsh') },
    { path: 'share/fish/vendor_completions.d/etcdoc.fish', content: renderCompletion('fish') },
    ...units.map((name) => ({ path: `lib/systemd/system/${name}`, content: renderUnit(name) })),
    ...dropIns.map((name) => ({ path: `share/doc/etcdoc/${name}`, content: renderUnit(name) })),
    { path: '/etc/etcdoc/config.yaml', content: configExample(), isConfig: true },
    { path: '/etc/etcdoc/etcdoc.env', content: read('systemd/etcdoc.env'), isConfig: true },
    // The layout is that of the checkout, so relative links work.
    ...listDocuments().map((path) => ({ path: `share/doc/etcdoc/${path}`, content: readFileSync(join(root, path)) })),
    // Container images that strip documentation keep this directory.
    { path: 'share/licenses/etcdoc/LICENSE', content: read('LICENSE') },
    { path: 'share/licenses/etcdoc/THIRD-PARTY-NOTICES', content: notices },
  ];
}
