import { mkdir, stat, writeFile } from 'node:fs/promises';
import { type Architecture, architectures, buildExecutable, describeBuild, hostArchitecture } from './executable.ts';
import { embedVersion } from './program-options.ts';
import { resolveBuildVersion } from './release/released-versions.ts';
import { runtimeVersions } from './runtime-parts.ts';
import { say } from './steps.ts';
import { executableNotices } from './third-party-notices.ts';

// Makes dist/etcdoc-linux-x64 and dist/etcdoc-linux-arm64, or those whose architecture is an argument. Container images call x64 amd64.

const all = Object.keys(architectures);
const others: Readonly<Record<string, Architecture>> = { amd64: 'x64', host: hostArchitecture() };
const chosen = process.argv.slice(2).map((name) => others[name] ?? name);
const unknown = chosen.filter((name) => !all.includes(name));
if (unknown.length > 0) {
  say(`no such architecture: ${unknown.join(', ')}; there are ${all.join(', ')}`);
  process.exit(2);
}

const version = await resolveBuildVersion();
await mkdir('dist', { recursive: true });
for (const architecture of (chosen.length > 0 ? chosen : all) as Architecture[]) {
  const outfile = `dist/etcdoc-linux-${architecture}`;
  const metafile = await buildExecutable(outfile, architecture, [embedVersion(version)]);
  await writeFile('dist/THIRD-PARTY-NOTICES', executableNotices(metafile, await runtimeVersions()));
  say(`${outfile}: ${((await stat(outfile)).size / 1e6).toFixed(0)} MB, ${describeBuild(architecture)}`);
}
