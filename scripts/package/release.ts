import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { type Architecture, type BuildOptions, buildExecutable, describeBuild } from '../build/executable.ts';
import { readRuntimeVersions, runtimeParts } from '../build/runtime-parts.ts';
import { listBundledPackages, renderExecutableNotices } from '../build/third-party-notices.ts';
import { step } from '../shared/steps.ts';
import { buildPackage, formats } from './formats.ts';
import { buildSbom } from './sbom.ts';

/**
 * Builds the executable and packages for each architecture, then the SBOM and SHA256SUMS, and returns their paths. All
 * use `date` as their timestamp.
 */
export async function makeRelease(
  directory: string,
  architectures: readonly Architecture[],
  date: Date,
  options: BuildOptions,
): Promise<readonly string[]> {
  const { version, description } = JSON.parse(await readFile(join(import.meta.dirname, '../../package.json'), 'utf8'));
  const versions = await readRuntimeVersions();
  const artifacts: string[] = [];
  const write = async (name: string, text: string) => {
    await writeFile(join(directory, name), text);
    artifacts.push(join(directory, name));
  };
  await mkdir(directory, { recursive: true });
  let [sbom, notices] = ['', ''];
  for (const architecture of architectures) {
    const executable = join(directory, `etcdoc-linux-${architecture}`);
    const title = `${basename(executable)}, ${describeBuild(architecture, options)}`;
    const metafile = await step(title, () => buildExecutable(executable, architecture, [], options));
    artifacts.push(executable);
    const licences = [...runtimeParts, ...listBundledPackages(metafile)].flatMap(({ licence }) =>
      licence.split(' AND '),
    );
    const licence = [...new Set(['Apache-2.0', ...licences])].join(' AND ');
    notices = renderExecutableNotices(metafile, versions);
    const input = { version, date, notices, architecture, executable, description, licence };
    for (const format of formats) {
      const name = format.fileName(version, architecture);
      artifacts.push(await step(name, () => buildPackage(format, input, directory)));
    }
    sbom = await buildSbom(metafile, versions, { version, date });
  }
  await write(`etcdoc-${version}.cdx.json`, sbom);
  // For users who download only the executable.
  await write(`etcdoc-${version}-THIRD-PARTY-NOTICES.txt`, notices);
  const sums = await Promise.all(artifacts.map(async (file) => `${await sha256(file)}  ${basename(file)}\n`));
  await write('SHA256SUMS', sums.join(''));
  return artifacts;
}

async function sha256(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}
