import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createProgram } from '../../src/cli/program.ts';
import { completionScripts } from '../../src/cli/run/completion.ts';
import { configExample } from './config-example.ts';
import { manPage } from './man-page.ts';

/** A file of a package: its path below the package's prefix, or from the root where it begins with a slash. */
export type PackedFile = {
  readonly path: string;
  readonly content: string | Uint8Array;
  /** The administrator changes it: an upgrade keeps what he wrote. */
  readonly isConfig?: boolean;
};

/** What differs between the kinds of package. */
export type Places = {
  /** Where the package's files lie once it is installed. */
  readonly prefix: '/usr' | '/usr/local';
  /** Where that distribution's zsh looks. */
  readonly zsh: 'vendor-completions' | 'site-functions';
};

export type Release = { readonly version: string; readonly date: Date; readonly notices: string };

/** The pages of docs/ that tell how etcdoc is used, not how it is built. */
const pages = [
  ...['actions.md', 'checks.md', 'connecting.md', 'containers.md', 'daemon.md', 'kubernetes.md'],
  ...['keys.md', 'limits.md', 'maintenance.md', 'objects.md', 'recording.md', 'screen.md'],
];

const root = join(import.meta.dirname, '../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** ★ All that is installed beside the program. */
export function packedFiles({ prefix, zsh }: Places, { version, date, notices }: Release): readonly PackedFile[] {
  const program = createProgram();
  const completion = (shell: string) => completionScripts[shell]?.(program) ?? '';
  const units = readdirSync(join(root, 'systemd')).filter((name) => /\.(service|path)$/.test(name));
  const dropIns = readdirSync(join(root, 'systemd')).filter((name) => name.endsWith('.conf'));
  // Those in systemd/ look for the program: a package means its own.
  const unit = (name: string) =>
    read(`systemd/${name}`).replace(/\/bin\/sh -c 'exec etcdoc ([^']*)'/g, `${prefix}/bin/etcdoc $1`);
  return [
    // Without the time and the name that gzip would write into it.
    { path: 'share/man/man1/etcdoc.1.gz', content: gzipSync(manPage(program, version, date), { level: 9 }) },
    { path: 'share/bash-completion/completions/etcdoc', content: completion('bash') },
    { path: `share/zsh/${zsh}/_etcdoc`, content: completion('zsh') },
    { path: 'share/fish/vendor_completions.d/etcdoc.fish', content: completion('fish') },
    ...units.map((name) => ({ path: `lib/systemd/system/${name}`, content: unit(name) })),
    ...dropIns.map((name) => ({ path: `share/doc/etcdoc/${name}`, content: unit(name) })),
    { path: '/etc/etcdoc/config.yaml', content: configExample(), isConfig: true },
    { path: '/etc/etcdoc/etcdoc.env', content: read('systemd/etcdoc.env'), isConfig: true },
    { path: 'share/doc/etcdoc/CHANGELOG.md', content: read('CHANGELOG.md') },
    ...pages.map((name) => ({ path: `share/doc/etcdoc/${name}`, content: read(`docs/${name}`) })),
    // Images without documentation keep this directory.
    { path: 'share/licenses/etcdoc/LICENSE', content: read('LICENSE') },
    { path: 'share/licenses/etcdoc/THIRD-PARTY-NOTICES', content: notices },
  ];
}
