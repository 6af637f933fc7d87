import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';

// npm runs this after `npm ci` and before packing, which includes installs from git.
// It is JavaScript because it must run on any Node.js version.

const { npm_config_global: global, npm_config_global_prefix: prefix = '' } = process.env;
const isClone = basename(process.cwd()).startsWith('git-clone');
const run = (file, ...args) => execFileSync(file, args, { stdio: 'inherit' });

if (isClone && global === 'true' && !existsSync('node_modules')) prepareClone();
// There is nothing to do without the dev dependencies.
if (existsSync('node_modules/patch-package')) {
  linkNode();
  const node = existsSync('node_modules/.bin/node') ? 'node_modules/.bin/node' : process.execPath;
  run(node, 'node_modules/patch-package/index.js');
  // The image build installs dependencies before it copies the sources.
  if (existsSync('src')) run(node, 'scripts/build/main.ts');
}

/** npm 10 deletes this link when it skips the Node.js of the other architecture, whose command has the same name. */
function linkNode() {
  const target = `node-${process.platform}-${process.arch}/bin/node`;
  if (existsSync('node_modules/.bin/node') || !existsSync(`node_modules/${target}`)) return;
  symlinkSync(`../${target}`, 'node_modules/.bin/node');
}

/**
 * Works around npm/cli#9406 (npm 11.19 and older). `npm install -g` of a git repository installs no dependencies
 * in its clone, symlinks the install directory to the clone, and then deletes the clone.
 */
function prepareClone() {
  run('npm', 'ci', '--global=false', '--include=dev', '--ignore-scripts');
  const installDir = join(prefix, 'lib/node_modules/etcdoc');
  if (!lstatSync(installDir, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  rmSync(installDir);
  mkdirSync(installDir);
}
