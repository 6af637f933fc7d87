import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCluster } from '../test/lab/cluster.ts';
import type { Offered } from '../test/released/offer/offered.ts';
import { type Part, parts, releases } from '../test/released/offer/parts.ts';
import { configOf } from '../test/released/offer/thresholds.ts';
import { writeUserFiles } from './released/user-files.ts';
import { printStatus, step } from './steps.ts';

// Snapshots the public interface of a release for the compatibility tests: npm run released -- COMMIT

const [commit] = process.argv.slice(2);
if (commit === undefined) {
  printStatus('the commit of the release is missing: npm run released -- COMMIT');
  process.exit(2);
}
/** Users deploy the files in these folders unchanged. */
const shippedFolders = ['manifests', 'schema', 'systemd'];
const sources = mkdtempSync(join(tmpdir(), 'etcdoc-released-'));
const run = (file: string, ...args: readonly string[]) =>
  execFileSync(file, args, { cwd: sources, stdio: ['ignore', 'ignore', 'inherit'] });
execFileSync('git', ['worktree', 'add', '--detach', sources, commit], { stdio: 'inherit' });
try {
  const release = execFileSync('git', ['rev-parse', '--short=7', commit], { encoding: 'utf8' }).trim();
  await step(`Building ${release}`, async () => {
    run('npm', 'ci');
    run('npm', 'run', 'build');
  });
  process.env.ETCDOC_TESTED_PROGRAM = join(sources, 'dist/etcdoc.js');
  const folder = join(releases, release);
  mkdirSync(join(folder, 'recordings'), { recursive: true });
  for (const name of shippedFolders)
    cpSync(join(sources, name), join(folder, name), {
      recursive: true,
      filter: (path) => !path.endsWith('dashboard.json'),
    });
  const { configExample } = await import(join(sources, 'scripts/package/config-example.ts'));
  writeFileSync(join(folder, 'systemd/config.yaml'), configExample());
  await step('Recording a node reboot', () => writeUserFiles(folder));
  const cluster = await startCluster({ members: 3 });
  try {
    const snapshot: Partial<Record<Part, Offered>> = {};
    for (const part of Object.keys(parts) as Part[]) {
      if (part === 'thresholds' && snapshot.settings)
        writeFileSync(join(folder, 'config.yaml'), configOf(snapshot.settings));
      snapshot[part] = await step(part, () => parts[part]({ root: sources, release, cluster: () => cluster }));
    }
    writeFileSync(join(folder, 'offer.json'), `${JSON.stringify(snapshot)}\n`);
  } finally {
    await cluster.stop();
  }
} finally {
  execFileSync('git', ['worktree', 'remove', '--force', sources]);
}
process.exit();
