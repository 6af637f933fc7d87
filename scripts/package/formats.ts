import { execFile } from 'node:child_process';
import { chmod, mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import type { Architecture } from '../build/executable.ts';
import { debianScripts, rpmScripts } from '../build/maintainer-scripts.ts';
import { type InstallPaths, listPackageFiles, type PackageFile, type Release } from './contents.ts';
import { setTimes, stageFiles } from './tree.ts';

export type PackageInput = Release & {
  readonly architecture: Architecture;
  readonly executable: string;
  readonly description: string;
  /** SPDX expression that covers everything in the package. */
  readonly licence: string;
};

type PackageFormat = {
  readonly fileName: (version: string, architecture: Architecture) => string;
  readonly paths: InstallPaths;
  /** The build tool, and the Debian package that provides it. */
  readonly tool: readonly [program: string, debianPackage: string];
  /** Builds `outfile` from the staged `tree`. `work` is a scratch directory. */
  readonly pack: (job: PackageJob) => Promise<void>;
};

type PackageJob = PackageInput & {
  readonly tree: string;
  readonly work: string;
  readonly outfile: string;
  readonly files: readonly PackageFile[];
};

const longDescription = `It shows quorum, the leader, disk latency and recent events, explains
problems, and serves alerts and metrics. Monitoring is read-only.
Maintenance commands, such as defrag, change the cluster on request.`;

const maintainer = 'The authors of etcdoc';

const debianNames = { x64: 'amd64', arm64: 'arm64' } as const satisfies Record<Architecture, string>;
const rpmNames = { x64: 'x86_64', arm64: 'aarch64' } as const satisfies Record<Architecture, string>;

/**
 * The packages depend only on the oldest glibc that the executable supports. All use gzip, because older dpkg and rpm
 * cannot read zstd, and xz takes three times as long to save a tenth.
 */
export const formats: readonly PackageFormat[] = [
  {
    fileName: (version, architecture) => `etcdoc_${version}_${debianNames[architecture]}.deb`,
    paths: { prefix: '/usr', zsh: 'vendor-completions' },
    tool: ['dpkg-deb', 'dpkg'],
    pack: packDebian,
  },
  {
    fileName: (version, architecture) => `etcdoc-${version}-1.${rpmNames[architecture]}.rpm`,
    paths: { prefix: '/usr', zsh: 'site-functions' },
    tool: ['rpmbuild', 'rpm'],
    pack: packRpm,
  },
  {
    fileName: (version, architecture) => `etcdoc-${version}-linux-${architecture}.tar.gz`,
    paths: { prefix: '/usr/local', zsh: 'site-functions' },
    tool: ['tar', 'tar'],
    pack: packArchive,
  },
];

/** Returns the path of the new package in `directory`. */
export async function buildPackage(format: PackageFormat, input: PackageInput, directory: string): Promise<string> {
  const outfile = join(directory, format.fileName(input.version, input.architecture));
  // Staging next to the executable allows a hard link instead of a copy.
  const work = await mkdtemp(join(dirname(input.executable), 'package-'));
  try {
    const tree = join(work, 'tree');
    const files = listPackageFiles(format.paths, input);
    await stageFiles(tree, format.paths, input.executable, files);
    await format.pack({ ...input, tree, work, outfile, files });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
  return outfile;
}

async function packDebian(job: PackageJob): Promise<void> {
  const { tree, version, architecture, description, date, outfile, files } = job;
  const control = join(tree, 'DEBIAN');
  const kilobytes = Number(
    (await run(job, 'du', ['--summarize', '--apparent-size', '--block-size=1k', tree])).split('\t')[0],
  );
  await mkdir(control);
  const documents = {
    copyright: renderDebianCopyright(job),
    'changelog.gz': gzipSync(renderDebianChangelog(job), { level: 9 }),
  };
  for (const [name, content] of Object.entries(documents)) {
    await writeFile(join(tree, 'usr/share/doc/etcdoc', name), content);
    await chmod(join(tree, 'usr/share/doc/etcdoc', name), 0o644);
  }
  const fields = {
    Package: 'etcdoc',
    Version: version,
    Architecture: debianNames[architecture],
    Maintainer: maintainer,
    'Installed-Size': kilobytes,
    Depends: 'libc6 (>= 2.17)',
    Section: 'admin',
    Priority: 'optional',
    Description: `${description}\n${longDescription.replace(/^/gm, ' ')}`,
  };
  const lines = Object.entries(fields).map(([name, value]) => `${name}: ${value}\n`);
  await writeFile(join(control, 'control'), lines.join(''));
  await writeFile(join(control, 'conffiles'), `${listConfigPaths(files).join('\n')}\n`);
  for (const [name, script] of Object.entries(debianScripts)) {
    await writeFile(join(control, name), script);
    await chmod(join(control, name), 0o755);
  }
  await setTimes(tree, date);
  await run(job, 'dpkg-deb', ['--root-owner-group', '-Zgzip', '-z5', '--build', tree, outfile]);
}

async function packRpm(job: PackageJob): Promise<void> {
  const { tree, work, version, architecture, description, licence, date, outfile, files } = job;
  await setTimes(tree, date);
  const fileLines = files.map(
    ({ path, isConfig }) => `${isConfig ? '%config(noreplace) ' : ''}${toInstalledPath(path)}`,
  );
  const spec = `
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w5.gzdio
%global _buildhost etcdoc
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
Name: etcdoc
Version: ${version}
Release: 1
Summary: ${description}
License: ${licence}
Group: System/Monitoring
AutoReqProv: no
Requires: libc.so.6(GLIBC_2.17)(64bit)
%description
${longDescription}
%install
mkdir -p %{buildroot}
cp -al ${tree}/. %{buildroot}/
%files
%defattr(-,root,root,-)
/usr/bin/etcdoc
${listOwnDirectories(files)
  .map((path) => `%dir ${path}`)
  .join('\n')}
${fileLines.join('\n')}
${Object.entries(rpmScripts)
  .map(([name, script]) => `%${name}\n${script}`)
  .join('\n')}
`;
  const specFile = join(work, 'etcdoc.spec');
  await writeFile(specFile, spec);
  const defines = { _topdir: join(work, 'rpmbuild'), _rpmdir: work, _rpmfilename: basename(outfile) };
  const flags = Object.entries(defines).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
  await run(job, 'rpmbuild', ['-bb', '--quiet', '--target', rpmNames[architecture], ...flags, specFile]);
  await rename(join(work, basename(outfile)), outfile);
}

/** Builds a tarball for `tar -C /usr/local --strip-components=1`, or for extracting just the executable. */
async function packArchive(job: PackageJob): Promise<void> {
  const { tree, work, date, outfile, files } = job;
  const name = basename(outfile, '.tar.gz');
  await rename(join(tree, 'usr/local'), join(work, name));
  // A tarball should not write to /etc, so the config files ship as documentation.
  for (const path of listConfigPaths(files))
    await rename(join(tree, path), join(work, name, 'share/doc/etcdoc', basename(path)));
  await setTimes(join(work, name), date);
  const flags = ['--owner=root:0', '--group=root:0', '--sort=name', '--format=gnu', '--use-compress-program=gzip -n5'];
  await run(job, 'tar', [...flags, '-C', work, '-cf', outfile, name]);
}

/** Debian requires a changelog in its own format. The address in the last line is empty, because the project has none. */
const renderDebianChangelog = ({ version, date }: Release) => `etcdoc (${version}) unstable; urgency=medium

  * See /usr/share/doc/etcdoc/CHANGELOG.md.

 -- ${maintainer} <>  ${date.toUTCString().replace('GMT', '+0000')}
`;

const renderDebianCopyright = ({
  licence,
  date,
}: PackageInput) => `Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/

Files: *
Copyright: ${date.getUTCFullYear()} the authors of etcdoc, and those whom /usr/share/licenses/etcdoc/THIRD-PARTY-NOTICES names
License: ${licence}
 The texts are in /usr/share/licenses/etcdoc.
`;

const toInstalledPath = (path: string) => (path.startsWith('/') ? path : `/usr/${path}`);

/** rpm removes only the directories that a package lists. */
function listOwnDirectories(files: readonly PackageFile[]): readonly string[] {
  const listParents = (path: string): string[] => (path === '/' ? [] : [...listParents(dirname(path)), dirname(path)]);
  const parents = new Set(files.flatMap(({ path }) => listParents(toInstalledPath(path))));
  return [...parents].filter((path) => path.split('/').includes('etcdoc'));
}

const listConfigPaths = (files: readonly PackageFile[]) =>
  files.flatMap(({ path, isConfig }) => (isConfig ? path : []));

async function run({ date }: PackageJob, file: string, args: readonly string[]): Promise<string> {
  const env = { ...process.env, SOURCE_DATE_EPOCH: `${Math.floor(date.getTime() / 1000)}`, LC_ALL: 'C' };
  return (await promisify(execFile)(file, args, { env })).stdout;
}
