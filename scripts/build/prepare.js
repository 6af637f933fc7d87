import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';

// npm runs this after `npm ci` and before packing, which includes installs from git.
// It is JavaScript, so that an older Node.js can run it and print the version error.

const { npm_config_global: global, npm_config_global_prefix: prefix = '' } = process.env;
const isClone = basename(process.cwd()).startsWith('git-clone');
const run = (file, ...args) => execFileSync(file, args, { stdio: 'inherit' });

const minimumMajor = JSON.parse(readFileSync('package.json', 'utf8')).engines.node.replace('>=', '');
if (Number.parseInt(process.versions.node, 10) < Number(minimumMajor)) {
  console.error(`etcdoc needs Node.js ${minimumMajor} or later, but this is ${process.versions.node}.`);
  process.exit(1);
}
if (isClone && global === 'true' && !existsSync('node_modules')) prepareClone();
// There is nothing to do without the dev dependencies.
if (existsSync('node_modules/patch-package')) {
  run(process.execPath, 'node_modules/patch-package/index.js');
  // The image build installs dependencies before it copies the sources.
  if (existsSync('src')) run(process.execPath, 'scripts/build/main.ts');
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
