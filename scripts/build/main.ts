import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { bundleProgram } from './bundle.ts';
import { embedVersion } from './program-options.ts';
import { resolveBuildVersion, version } from './released-versions.ts';
import { renderBundleNotices } from './third-party-notices.ts';

const outfile = 'dist/etcdoc.js';
const resolveFromRoot = (path: string) => new URL(`../../${path}`, import.meta.url);

const unstamped = await bundleProgram();
const buildVersion = await resolveBuildVersion(unstamped);
const { code, metafile } = buildVersion === version ? unstamped : await bundleProgram([embedVersion(buildVersion)]);
await mkdir(resolveFromRoot('dist'), { recursive: true });
await writeFile(resolveFromRoot(outfile), code);
await chmod(resolveFromRoot(outfile), 0o755);
await writeFile(resolveFromRoot('dist/THIRD-PARTY-NOTICES'), renderBundleNotices(metafile));
