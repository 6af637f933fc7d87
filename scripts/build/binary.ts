import { mkdir, stat, writeFile } from 'node:fs/promises';
import { parseOrExit, printStatus } from '../shared/steps.ts';
import { parseBuildArguments } from './arguments.ts';
import { buildExecutable, describeBuild } from './executable.ts';
import { embedVersion } from './program-options.ts';
import { resolveBuildVersion } from './released-versions.ts';
import { readRuntimeVersions } from './runtime-parts.ts';
import { renderExecutableNotices } from './third-party-notices.ts';

// Builds dist/etcdoc-linux-ARCH for the architectures in the arguments (default: x64 and arm64).
// --no-aot builds without Bun's experimental ahead-of-time compiler, in dist/no-aot/.

const request = parseOrExit('build:binary', () => parseBuildArguments(process.argv.slice(2), process.env));
const { architectures, directory } = request;
const version = await resolveBuildVersion();
await mkdir(directory, { recursive: true });
for (const architecture of architectures) {
  const outfile = `${directory}/etcdoc-linux-${architecture}`;
  const metafile = await buildExecutable(outfile, architecture, [embedVersion(version)], request);
  await writeFile(`${directory}/THIRD-PARTY-NOTICES`, renderExecutableNotices(metafile, await readRuntimeVersions()));
  const megabytes = ((await stat(outfile)).size / 1e6).toFixed(0);
  printStatus(`${outfile}: ${megabytes} MB, ${describeBuild(architecture, request)}`);
}
