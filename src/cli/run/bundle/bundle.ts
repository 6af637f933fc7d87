import { hostname } from 'node:os';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { bundleFiles } from '../../../logs/sources/bundle-layout.ts';
import { createAtomicFile } from '../../../system/atomic-file.ts';
import { awaitWithTimeout } from '../../../system/deadline.ts';
import { describeWriteError, UsageError } from '../../../text/errors.ts';
import { formatIsoTime } from '../../../util/time.ts';
import type { ConnectionFlags } from '../../options/shared-flags.ts';
import { buildOutputPath, shortenPath } from '../../process/output-file.ts';
import { runUntilSignal } from '../../process/signals.ts';
import { print, writeData } from '../../process/standard-output.ts';
import { version } from '../../process/version.ts';
import { createDefaultCheck } from '../check/check.ts';
import { type BundleFile, formatBundleContents, formatBundleSummary, listFailedParts } from './bundle-contents.ts';
import { collectBundle } from './collect-bundle.ts';

const writeTimeoutMs = 60_000;

/** Everything stays in memory until the end, so an interrupted run leaves no file. */
export async function runBundleCommand(file: string | undefined, flags: ConnectionFlags): Promise<number> {
  const origin = { etcdoc: version, host: hostname(), at: Date.now() };
  const suffix = `-${origin.host.replace(/[^\w.-]/g, '_')}`;
  const folder = `etcdoc-${formatIsoTime(origin.at).replace(/[-:]|\.\d+/g, '')}${suffix}`;
  const path = file ?? shortenPath(await buildOutputPath(origin.at, `${suffix}.tar.gz`));
  await assertCanWrite(path);
  const check = await createDefaultCheck(flags);
  return runUntilSignal(async (cancelled) => {
    const bundle = await collectBundle(check, cancelled);
    const contents = { name: bundleFiles.contents, text: formatBundleContents(bundle, origin), about: 'this list' };
    const files = [contents, ...bundle.files];
    const archive = await packFiles(folder, files);
    cancelled.throwIfAborted();
    await writeArchive(path, archive).catch((error: unknown) => {
      throw new Error(`cannot write ${path === '-' ? 'to standard output' : path}: ${describeWriteError(error)}`);
    });
    const summary = formatBundleSummary({ ...bundle, files }, path, archive.length);
    if (path === '-') process.stderr.write(summary);
    else await print(summary);
    return listFailedParts(bundle).length === 0 ? 0 : 3;
  });
}

/** Writes a byte, because only that reveals a full disk. */
async function assertCanWrite(path: string): Promise<void> {
  if (path === '-' && process.stdout.isTTY)
    throw new UsageError('bundle -', 'standard output is a terminal', 'pass a file, or redirect it');
  if (path === '-') return;
  await writeFile(path, Buffer.alloc(1), { shouldKeep: false }).catch((error: unknown) => {
    throw new UsageError(`cannot write ${path}`, describeWriteError(error), 'choose another path');
  });
}

async function writeArchive(path: string, archive: Buffer): Promise<void> {
  if (path !== '-') return writeFile(path, archive, { shouldKeep: true });
  const problem = await writeData(archive);
  if (problem !== undefined) throw new Error(problem);
}

async function writeFile(path: string, bytes: Buffer, { shouldKeep }: { readonly shouldKeep: boolean }): Promise<void> {
  const write = async () => {
    const file = await createAtomicFile(path, { replace: false });
    try {
      await file.write(bytes);
      await file.sync();
      if (shouldKeep) await file.commit();
    } finally {
      await file.close();
    }
  };
  await awaitWithTimeout(write(), writeTimeoutMs);
}

async function packFiles(folder: string, files: readonly BundleFile[]): Promise<Buffer> {
  const archive = pack();
  archive.entry({ name: `${folder}/`, type: 'directory', mode: 0o700 });
  for (const { name, text } of files) archive.entry({ name: `${folder}/${name}`, mode: 0o600 }, text);
  archive.finalize();
  return gzipSync(await buffer(archive));
}
