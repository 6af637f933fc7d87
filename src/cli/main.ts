import './process/debugger-signal.ts';
import { UsageError } from '../text/errors.ts';
import { ignoreHangUpWithoutTerminal } from './process/signals.ts';
import { flushOutput, prepareStreams, printError, printSync } from './process/standard-output.ts';
import { checkNodeVersion, version } from './process/version.ts';

const args = process.argv.slice(2);
// Fast path for scripts. Loading the argument parser and the streams would take most of the run time.
if (args.length === 1 && /^(-V|--version)$/.test(args[0] ?? '') && printSync(`${version}\n`)) process.exit();

// These flags are internal. etcdoc starts itself with them to read a network or FUSE file system, or to scan backups.
if (args.length === 1 && args[0] === '--file-helper')
  await (await import('../system/guarded-fs/helper-process.ts')).runHelper();
if (args.length === 1 && args[0] === '--backup-helper')
  await (await import('../tools/diagnostics/backup/scan-process.ts')).runBackupHelper();

prepareStreams();
ignoreHangUpWithoutTerminal();
try {
  checkNodeVersion();
  const { runCommandLine } = await import('./command-line.ts');
  await runCommandLine(args);
} catch (error) {
  printError(error);
  process.exitCode = error instanceof UsageError ? 2 : 3;
}
if (!(await flushOutput())) process.exitCode = 3;
// Connections to unresponsive members would keep the process alive.
process.exit();
