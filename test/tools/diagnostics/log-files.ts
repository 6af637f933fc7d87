import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { makeHealthyView } from '../../../lab/samples/views.ts';
import type { LogSelection } from '../../../src/logs/sources/log-selection.ts';
import type { Diagnostic } from '../../../src/tools/diagnostics/diagnostic.ts';
import { logsDiagnostic } from '../../../src/tools/diagnostics/logs.ts';
import { type DiagnosticJson, makeFakeContext, runToCompletion } from './fake-context.ts';

/** Returns the ISO time `seconds` after the start of the test logs, which is a fixed date in the past. */
export const toLogTime = (seconds: number): string => new Date(Date.UTC(2025, 2, 4, 10) + seconds * 1000).toISOString();

export const makeLogLine = (seconds: number, msg: string, fields: object = {}, level = 'info'): string =>
  `${JSON.stringify({ level, ts: toLogTime(seconds), caller: 'etcdserver/server.go:1', msg, ...fields })}\n`;

export const makeRoutineLine = (seconds: number): string => makeLogLine(seconds, 'compact tree index');
export const makeSlowFsyncLine = (seconds: number): string =>
  makeLogLine(seconds, 'slow fdatasync', { took: '2s' }, 'warn');
export const makeStartupLines = (seconds: number, name?: string): string =>
  makeLogLine(seconds, 'starting an etcd server', { name }) + makeLogLine(seconds, 'ready to serve client requests');

type Files = Readonly<Record<string, string | Buffer>>;

/** Creates a temporary directory with these files, and removes it after the test. */
export function makeTempDirectory(files: Files): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-named-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return directory;
}

/**
 * Runs a diagnostic on one log text or on a directory of files, without selecting a cluster. Paths in the result are
 * relative to that directory.
 */
export async function diagnoseLogs(
  files: Files | string,
  log: LogSelection = {},
  diagnostic: Diagnostic = logsDiagnostic,
) {
  const directory = makeTempDirectory(typeof files === 'string' ? { 'a.log': files } : files);
  const paths = (log.files ?? ['']).map((name) => join(directory, name));
  const context = { ...makeFakeContext(makeHealthyView()), log: { ...log, files: paths, isClusterImplicit: true } };
  const { result = expect.fail('no result') } = await runToCompletion(diagnostic, context);
  return JSON.parse(JSON.stringify(result).replaceAll(`${directory}/`, '')) as DiagnosticJson;
}
