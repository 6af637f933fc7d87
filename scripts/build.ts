import { chmod, writeFile } from 'node:fs/promises';
import { build } from 'esbuild';
import { embedVersion, programOptions } from './program-options.ts';
import { resolveBuildVersion } from './release/released-versions.ts';
import { renderBundleNotices } from './third-party-notices.ts';

const outfile = 'dist/etcdoc.js';
const resolveFromRoot = (path: string) => new URL(`../${path}`, import.meta.url);

const plugins = [embedVersion(await resolveBuildVersion()), ...programOptions.plugins];
const { metafile } = await build({
  ...programOptions,
  plugins,
  entryPoints: ['src/cli/main.ts'],
  outfile,
  metafile: true,
});
await chmod(resolveFromRoot(outfile), 0o755);
await writeFile(resolveFromRoot('dist/THIRD-PARTY-NOTICES'), renderBundleNotices(metafile));
