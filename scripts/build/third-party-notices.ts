import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import {
  definitionsFile,
  modules,
  newestRelease,
  oldestMinor,
  toModuleVersion,
} from '../kubernetes-definitions/modules.ts';
import { type RuntimePart, runtimeParts } from './runtime-parts.ts';

const root = join(import.meta.dirname, '../..');

export type BundledPackage = {
  readonly name: string;
  readonly version: string;
  /** SPDX expression. */
  readonly licence: string;
  readonly directory: string;
};

/** License texts that packages do not ship as files, for the package itself or for third-party code inside it. */
const extraLicenseTexts: Readonly<Record<string, (directory: string) => readonly string[]>> = {
  '@bufbuild/protobuf': (directory) => [
    `${readLeadingComment(join(directory, 'dist/esm/wire/binary-encoding.js'))}\n\n${readLicenseText('Apache-2.0')}`,
    readLeadingComment(join(directory, 'dist/esm/wire/varint.js')),
  ],
  '@connectrpc/connect': readConnectLicense,
  '@connectrpc/connect-node': readConnectLicense,
  'ink-table': () => [renderMitLicense('Copyright (c) Matic Zavadlal')],
  undici: () => [`It holds llhttp:\n\n${renderMitLicense('Copyright Fedor Indutny, 2018.')}`],
  'yoga-layout': () => [renderMitLicense('Copyright (c) Meta Platforms, Inc. and affiliates.')],
};

/** Throws if a bundled package has no license text. It then needs an entry in `extraLicenseTexts`. */
export function renderBundleNotices(metafile: Metafile): string {
  return `etcdoc.js holds code of these packages, under these licences.\n\n${renderSections(metafile)}`;
}

/** The executable also contains Bun. `versions` has the versions of Bun's components. */
export function renderExecutableNotices(metafile: Metafile, versions: Readonly<Record<string, string>>): string {
  const parts = runtimeParts.map(
    (part) =>
      `${formatTitle(part, versions)}\n  Copyright: ${part.holders}\n${part.note ? `  ${part.note}\n` : ''}  ${part.source}\n`,
  );
  const texts = [...new Set(runtimeParts.flatMap(({ licence }) => splitLicenses(licence)))].sort();
  return `The executable etcdoc holds Bun, which runs it, and code of packages of npm: below Bun, with all texts of its licences.

Bun links JavaScriptCore and TinyCC statically, which are under the LGPL. You may change them and link the program anew:

1. Bun is built from ${toGithubUrl('oven-sh/bun', versions.usockets)}
   with JavaScriptCore from ${toGithubUrl('oven-sh/WebKit', versions.webkit)};
   its LICENSE.md says how, and names the sources of its smaller parts.
2. In the sources of etcdoc put your Bun in the place of node_modules/@oven/bun-linux-x64/bin/bun (bun-linux-aarch64 on arm64).
3. npm run build:binary

${parts.join('\n')}
${texts.map((id) => `${separator}\n${id}\n\n${readLicenseText(id)}\n`).join('\n')}
${renderSections(metafile)}`;
}

/** Returns the npm packages that contribute code to the bundle, sorted by name. */
export function listBundledPackages({ outputs }: Metafile): readonly BundledPackage[] {
  const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs));
  const directories = inputs.flatMap(([path, { bytesInOutput }]) =>
    bytesInOutput > 0 ? (findPackageDir(path) ?? []) : [],
  );
  const packages = new Map(
    [...new Set(directories)].map(readPackage).map((pkg) => [`${pkg.name} ${pkg.version}`, pkg]),
  );
  return [...packages].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, pkg]) => pkg);
}

/** Returns the Kubernetes Go modules whose field names and types are in the bundle. */
export const listBundledModules = ({ inputs }: Metafile): readonly Omit<BundledPackage, 'directory'>[] =>
  definitionsFile in inputs
    ? modules.map(({ name }) => ({ name, version: toModuleVersion(newestRelease.minor), licence: 'Apache-2.0' }))
    : [];

const separator = '-'.repeat(80);

const renderSections = (metafile: Metafile): string =>
  [...listBundledPackages(metafile).map(renderPackageSection), ...renderModulesSection(metafile)].join('\n');

function renderModulesSection(metafile: Metafile): readonly string[] {
  const titles = listBundledModules(metafile).map(({ name, version, licence }) => `${name} ${version}, ${licence}\n`);
  const intro = `The names, numbers and types of fields are taken from these modules, and from their releases since ${toModuleVersion(oldestMinor)}, and are written in a shorter form.`;
  const text = `${intro}\n\nCopyright The Kubernetes Authors.\n\n${readLicenseText('Apache-2.0')}`;
  return titles.length === 0 ? [] : [`${separator}\n${titles.join('')}\n${text}\n`];
}

function readPackage(path: string): BundledPackage {
  const directory = join(root, path);
  const { name, version, license } = JSON.parse(read(join(directory, 'package.json')));
  return { name, version, licence: license.replace(/^\((.*)\)$/, '$1'), directory };
}

function renderPackageSection({ name, version, licence, directory }: BundledPackage): string {
  const files = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  const texts = [
    ...files.sort().map((file) => read(join(directory, file))),
    ...(extraLicenseTexts[name]?.(directory) ?? []),
  ];
  if (texts.length === 0)
    throw new Error(`${name} brings no licence text: add it to scripts/build/third-party-notices.ts`);
  return `${separator}\n${name} ${version}, ${licence}\n\n${texts.join('\n\n')}\n`;
}

function formatTitle({ name, versionKey, licence }: RuntimePart, versions: Readonly<Record<string, string>>): string {
  const version = versionKey === undefined ? '' : ` ${versions[versionKey]}`;
  return `${name}${version}, ${licence}`;
}

const toGithubUrl = (repository: string, commit = '') => `https://github.com/${repository}/tree/${commit}`;

/** Returns undefined for etcdoc's own files. */
const findPackageDir = (path: string): string | undefined =>
  /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(path)?.[0];

const read = (path: string): string => readFileSync(path, 'utf8').replaceAll('\r\n', '\n').trim();

const splitLicenses = (expression: string) => expression.split(' AND ');

/** `id` is an SPDX identifier. Apache-2.0 is read from etcdoc's own LICENSE. */
const readLicenseText = (id: string): string =>
  read(id === 'Apache-2.0' ? join(root, 'LICENSE') : join(root, `scripts/licences/${id}.txt`));

const renderMitLicense = (copyright: string): string => `${copyright}\n\n${readLicenseText('MIT')}`;

function readConnectLicense(directory: string): readonly string[] {
  return [`${readLeadingComment(join(directory, 'dist/esm/index.js'))}\n\n${readLicenseText('Apache-2.0')}`];
}

function readLeadingComment(path: string): string {
  const lines = read(path).split('\n');
  const end = lines.findIndex((text) => !text.startsWith('//'));
  return lines
    .slice(0, end)
    .map((text) => text.replace(/^\/\/ ?/, ''))
    .join('\n');
}
