import { mkdir, stat, writeFile } from 'node:fs/promises';
import { type Architecture, architectures, buildExecutable, describeBuild, getHostArchitecture } from './executable.ts';
import { embedVersion } from './program-options.ts';
import { resolveBuildVersion } from './release/released-versions.ts';
import { readRuntimeVersions } from './runtime-parts.ts';
import { printStatus } from './steps.ts';
import { renderExecutableNotices } from './third-party-notices.ts';

// Builds dist/etcdoc-linux-ARCH for the architectures in the arguments (default: x64 and arm64).
// amd64 is the name that container images use for x64.

const supported = Object.keys(architectures);
const aliases: Readonly<Record<string, Architecture>> = { amd64: 'x64', host: getHostArchitecture() };
const requested = process.argv.slice(2).map((name) => aliases[name] ?? name);
const unknown = requested.filter((name) => !supported.includes(name));
if (unknown.length > 0) {
  printStatus(`no such architecture: ${unknown.join(', ')}; there are ${supported.join(', ')}`);
  process.exit(2);
}

const version = await resolveBuildVersion();
await mkdir('dist', { recursive: true });
for (const architecture of (requested.length > 0 ? requested : supported) as Architecture[]) {
  const outfile = `dist/etcdoc-linux-${architecture}`;
  const metafile = await buildExecutable(outfile, architecture, [embedVersion(version)]);
  await writeFile('dist/THIRD-PARTY-NOTICES', renderExecutableNotices(metafile, await readRuntimeVersions()));
  printStatus(`${outfile}: ${((await stat(outfile)).size / 1e6).toFixed(0)} MB, ${describeBuild(architecture)}`);
}
