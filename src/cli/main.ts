import './process/debugger-signal.ts';
import { UsageError } from '../text/errors.ts';
import { requireNode } from './process/node-version.ts';
import { ignoreHangUpWithoutTerminal } from './process/signals.ts';
import { endOutputs, ignoreStreamErrors, printError, printNow } from './process/standard-output.ts';
import { version } from './process/version.ts';

const words = process.argv.slice(2);
// Scripts ask for the version often: it needs neither a command line nor streams, which take longer to load than all else.
if (words.length === 1 && /^(-V|--version)$/.test(words[0] ?? '') && printNow(`${version}\n`)) process.exit();

// This flag is internal. etcdoc starts itself with it to read a network or FUSE file system.
if (words.length === 1 && words[0] === '--file-helper')
  await (await import('../system/guarded-fs/helper-process.ts')).runHelper();

ignoreStreamErrors();
ignoreHangUpWithoutTerminal();
try {
  requireNode();
  const { runCommandLine } = await import('./command-line.ts');
  await runCommandLine(words);
} catch (error) {
  printError(error);
  process.exitCode = error instanceof UsageError ? 2 : 3;
}
if (!(await endOutputs())) process.exitCode = 3;
// Connections to members that never answer would keep the process alive.
process.exit();
