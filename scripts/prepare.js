import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';

// npm runs this after `npm ci`, and before it packs the package, also when that is installed from git. JavaScript, because any Node.js may run it.

const { npm_config_global: global, npm_config_global_prefix: prefix = '' } = process.env;
const isClone = basename(process.cwd()).startsWith('git-clone');
const run = (file, ...args) => execFileSync(file, args, { stdio: 'inherit' });

if (isClone && global === 'true' && !existsSync('node_modules')) prepareClone();
// Without the packages for development there is nothing to do.
if (existsSync('node_modules/patch-package')) {
  const node = existsSync('node_modules/.bin/node') ? 'node_modules/.bin/node' : process.execPath;
  run(node, 'node_modules/patch-package/index.js');
  // An image has the packages before it has the sources.
  if (existsSync('src')) run(node, 'scripts/build.ts');
}

/**
 * `npm install -g` of a git repository (npm 11.19 and older, npm/cli#9406) installs nothing in its clone, and links the clone, which it then deletes,
 * to the place of the package.
 */
function prepareClone() {
  run('npm', 'ci', '--global=false', '--include=dev', '--ignore-scripts');
  const place = join(prefix, 'lib/node_modules/etcdoc');
  if (!lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  rmSync(place);
  mkdirSync(place);
}
