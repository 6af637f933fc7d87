import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import { definitionsFile, modules, newest, oldestMinor, versionOf } from './kubernetes-definitions/modules.ts';
import { type RuntimePart, runtimeParts } from './runtime-parts.ts';

const root = join(import.meta.dirname, '..');

/** A package of npm whose code is in the bundle. */
export type BundledPackage = {
  readonly name: string;
  readonly version: string;
  /** SPDX expression. */
  readonly licence: string;
  readonly directory: string;
};

/** ★ What packages do not say in files of their own: their licence where they bring none, and that of others' code within them. */
const unsaid: Readonly<Record<string, (directory: string) => readonly string[]>> = {
  '@bufbuild/protobuf': (directory) => [
    `${leadingComment(join(directory, 'dist/esm/wire/binary-encoding.js'))}\n\n${licenceText('Apache-2.0')}`,
    leadingComment(join(directory, 'dist/esm/wire/varint.js')),
  ],
  'ink-table': () => [mit('Copyright (c) Matic Zavadlal')],
  undici: () => [`It holds llhttp:\n\n${mit('Copyright Fedor Indutny, 2018.')}`],
  'yoga-layout': () => [mit('Copyright (c) Meta Platforms, Inc. and affiliates.')],
};

/** The licences of everything that the bundle holds. Throws when a package says nothing: then a row is missing above. */
export function thirdPartyNotices(metafile: Metafile): string {
  return `etcdoc.js holds code of these packages, under these licences.\n\n${sectionsOf(metafile)}`;
}

/** The same for the executable, which also holds Bun; `versions` are those of its parts. */
export function executableNotices(metafile: Metafile, versions: Readonly<Record<string, string>>): string {
  const parts = runtimeParts.map(
    (part) =>
      `${titleOf(part, versions)}\n  Copyright: ${part.holders}\n${part.note ? `  ${part.note}\n` : ''}  ${part.source}\n`,
  );
  const texts = [...new Set(runtimeParts.flatMap(({ licence }) => licencesIn(licence)))].sort();
  return `The executable etcdoc holds Bun, which runs it, and code of packages of npm: below Bun, with all texts of its licences.

Bun links JavaScriptCore and TinyCC statically, which are under the LGPL. You may change them and link the program anew:

1. Bun is built from ${github('oven-sh/bun', versions.usockets)}
   with JavaScriptCore from ${github('oven-sh/WebKit', versions.webkit)};
   its LICENSE.md says how, and names the sources of its smaller parts.
2. In the sources of etcdoc put your Bun in the place of node_modules/@oven/bun-linux-x64/bin/bun (bun-linux-aarch64 on arm64).
3. npm run build:binary

${parts.join('\n')}
${texts.map((id) => `${line}\n${id}\n\n${licenceText(id)}\n`).join('\n')}
${sectionsOf(metafile)}`;
}

/** The packages of npm that the bundle holds code of, by name. */
export function bundledPackages({ outputs }: Metafile): readonly BundledPackage[] {
  const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs));
  const held = inputs.flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? (packageOf(path) ?? []) : []));
  const packages = new Map([...new Set(held)].map(describe).map((one) => [`${one.name} ${one.version}`, one]));
  return [...packages].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
}

/** The Go modules of Kubernetes from which the bundle holds the names and types of fields. */
export const bundledModules = ({ inputs }: Metafile): readonly Omit<BundledPackage, 'directory'>[] =>
  definitionsFile in inputs
    ? modules.map(({ name }) => ({ name, version: versionOf(newest.minor), licence: 'Apache-2.0' }))
    : [];

const line = '-'.repeat(80);

const sectionsOf = (metafile: Metafile): string =>
  [...bundledPackages(metafile).map(sectionOf), ...sectionOfModules(metafile)].join('\n');

function sectionOfModules(metafile: Metafile): readonly string[] {
  const titles = bundledModules(metafile).map(({ name, version, licence }) => `${name} ${version}, ${licence}\n`);
  const what = `The names, numbers and types of fields are taken from these modules, and from their releases since ${versionOf(oldestMinor)}, and are written in a shorter form.`;
  const text = `${what}\n\nCopyright The Kubernetes Authors.\n\n${licenceText('Apache-2.0')}`;
  return titles.length === 0 ? [] : [`${line}\n${titles.join('')}\n${text}\n`];
}

function describe(path: string): BundledPackage {
  const directory = join(root, path);
  const { name, version, license } = JSON.parse(read(join(directory, 'package.json')));
  return { name, version, licence: license.replace(/^\((.*)\)$/, '$1'), directory };
}

function sectionOf({ name, version, licence, directory }: BundledPackage): string {
  const files = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  const texts = [...files.sort().map((file) => read(join(directory, file))), ...(unsaid[name]?.(directory) ?? [])];
  if (texts.length === 0) throw new Error(`${name} brings no licence text: add it to scripts/third-party-notices.ts`);
  return `${line}\n${name} ${version}, ${licence}\n\n${texts.join('\n\n')}\n`;
}

function titleOf({ name, versionKey, licence }: RuntimePart, versions: Readonly<Record<string, string>>): string {
  const version = versionKey === undefined ? '' : ` ${versions[versionKey]}`;
  return `${name}${version}, ${licence}`;
}

const github = (repository: string, commit = '') => `https://github.com/${repository}/tree/${commit}`;

/** The directory of the package that a file belongs to; undefined for our own. */
const packageOf = (path: string): string | undefined => /^.*node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(path)?.[0];

const read = (path: string): string => readFileSync(path, 'utf8').replaceAll('\r\n', '\n').trim();

const licencesIn = (expression: string) => expression.split(' AND ');

/** The text of a licence by its SPDX id; our own is one of them. */
const licenceText = (id: string): string =>
  read(id === 'Apache-2.0' ? join(root, 'LICENSE') : join(root, `scripts/licences/${id}.txt`));

const mit = (copyright: string): string => `${copyright}\n\n${licenceText('MIT')}`;

function leadingComment(path: string): string {
  const lines = read(path).split('\n');
  const end = lines.findIndex((text) => !text.startsWith('//'));
  return lines
    .slice(0, end)
    .map((text) => text.replace(/^\/\/ ?/, ''))
    .join('\n');
}
