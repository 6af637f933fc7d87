import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Enums, Models, Serialize, Spec, Validation } from '@cyclonedx/cyclonedx-library';
import type { Metafile } from 'esbuild';
import { type RuntimePart, runtimeParts } from '../build/runtime-parts.ts';
import { type BundledPackage, listBundledModules, listBundledPackages } from '../build/third-party-notices.ts';

const root = join(import.meta.dirname, '../..');

/** Returns the executable's SBOM in CycloneDX 1.6 format. Throws if it fails schema validation. */
export async function buildSbom(
  metafile: Metafile,
  runtime: Readonly<Record<string, string>>,
  { version, date }: { readonly version: string; readonly date: Date },
): Promise<string> {
  const bom = new Models.Bom({ metadata: new Models.Metadata({ timestamp: date }) });
  const program = new Models.Component(Enums.ComponentType.Application, 'etcdoc', {
    version,
    bomRef: `etcdoc@${version}`,
    purl: `pkg:generic/etcdoc@${version}`,
    licenses: new Models.LicenseRepository([new Models.LicenseExpression('Apache-2.0')]),
  });
  bom.metadata.component = program;
  const locked = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages;
  const packages = listBundledPackages(metafile).map((dependency) =>
    toPackageComponent(dependency, locked[relative(root, dependency.directory)]?.integrity),
  );
  const modules = listBundledModules(metafile).map((dependency) =>
    createLibrary(
      dependency.name,
      dependency.version,
      dependency.licence,
      `pkg:golang/${dependency.name}@${dependency.version}`,
    ),
  );
  const [bun, ...parts] = runtimeParts.map((part) => toRuntimeComponent(part, runtime));
  if (bun === undefined) throw new Error('no row for Bun');
  for (const component of [bun, ...parts, ...packages, ...modules]) bom.components.add(component);
  for (const { bomRef } of [bun, ...packages, ...modules]) program.dependencies.add(bomRef);
  for (const { bomRef } of parts) bun.dependencies.add(bomRef);

  const serializer = new Serialize.JsonSerializer(new Serialize.JSON.Normalize.Factory(Spec.Spec1dot6));
  const text = serializer.serialize(bom, { sortLists: true, space: 2 });
  const errors = await new Validation.JsonStrictValidator(Spec.Version.v1dot6).validate(text);
  if (errors !== null) throw new Error(`the SBOM is not CycloneDX 1.6: ${JSON.stringify(errors)}`);
  return `${text}\n`;
}

function toPackageComponent(
  { name, version, licence }: BundledPackage,
  integrity: string | undefined,
): Models.Component {
  const component = createLibrary(name, version, licence, `pkg:npm/${name.replace('@', '%40')}@${version}`);
  const [, hash] = /^sha512-(.*)$/.exec(integrity ?? '') ?? [];
  if (hash === undefined) throw new Error(`package-lock.json has no sha512 for ${name} ${version}`);
  component.hashes.set(Enums.HashAlgorithm['SHA-512'], Buffer.from(hash, 'base64').toString('hex'));
  return component;
}

function toRuntimeComponent(
  { name, versionKey, licence, holders, source }: RuntimePart,
  versions: Readonly<Record<string, string>>,
): Models.Component {
  const version = versionKey === undefined ? undefined : versions[versionKey];
  const [, kind, path] = /^https:\/\/(github|www\.npmjs)\.com\/(?:package\/)?(.*)$/.exec(source) ?? [];
  const type = kind === 'github' ? 'github' : 'npm';
  const purl = path && `pkg:${type}/${path.toLowerCase()}${version === undefined ? '' : `@${version}`}`;
  const component = createLibrary(name, version, licence, purl);
  component.copyright = holders;
  component.externalReferences.add(new Models.ExternalReference(source, Enums.ExternalReferenceType.Website));
  return component;
}

function createLibrary(name: string, version: string | undefined, licence: string, purl: string | undefined) {
  return new Models.Component(Enums.ComponentType.Library, name, {
    bomRef: version === undefined ? name : `${name}@${version}`,
    licenses: new Models.LicenseRepository([new Models.LicenseExpression(licence)]),
    ...(version !== undefined && { version }),
    ...(purl !== undefined && { purl }),
  });
}
