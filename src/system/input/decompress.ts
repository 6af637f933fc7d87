import { spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { broken, cutOff, InputError } from './input-error.ts';
import { pieceBytes } from './open-file.ts';

type Bytes = AsyncIterable<Buffer>;

/** What a gzip stream holds. Of one that is cut off, all that it has comes before the error. */
export async function* gunzipped(bytes: Bytes): AsyncGenerator<Buffer, void> {
  const gunzip = createGunzip({ chunkSize: pieceBytes });
  const feeding = feed(bytes, gunzip);
  try {
    yield* piecesOf(gunzip);
  } catch (error) {
    feeding.throwIfFailed();
    const { code, message } = error as NodeJS.ErrnoException;
    throw code === 'Z_BUF_ERROR' ? cutOff('gzip') : broken('gzip', message);
  } finally {
    gunzip.destroy();
  }
  feeding.throwIfFailed();
}

/**
 * What the program of this host makes of a stream: `xz`, `bzip2`, `zstd`, `lz4`. Where it is not installed, `refusal` is the error. The zstd that
 * Node.js and Bun have is not used: one stops after the first frame, and the other takes a file that is cut off for whole.
 */
export async function* unpackedBy(program: string, bytes: Bytes, refusal: InputError): AsyncGenerator<Buffer, void> {
  const child = spawn(program, ['-dc'], { stdio: 'pipe' });
  const ended = new Promise<number | null | 'missing'>((resolve) => {
    child.once('error', () => resolve('missing')).once('close', resolve);
  });
  const missing = addRemark(refusal, `etcdoc does that automatically if ${program} is installed`);
  if (child.pid === undefined) throw missing;
  let said = '';
  child.stderr.on('data', (text: Buffer) => {
    said = (said + text.toString()).slice(0, 1000);
  });
  const feeding = feed(bytes, child.stdin);
  try {
    yield* piecesOf(child.stdout);
    const code = await ended;
    feeding.throwIfFailed();
    if (code !== 0) throw code === 'missing' ? missing : errorOf(program, said, code, refusal);
  } finally {
    child.kill('SIGKILL');
    child.stdin.destroy();
    child.stdout.destroy();
  }
}

/** The programs tell by their words alone whether it is the file that is wrong. */
function errorOf(program: string, said: string, code: number | null, refusal: InputError): InputError {
  const why = said.trim().split('\n', 1)[0]?.split(/ ?: /).at(-1)?.trim() || `code ${code}`;
  if (/unexpected end|premature end|ends unexpectedly|unfinished|cannot read|short read/i.test(said))
    return cutOff(program);
  if (
    /corrupt|decompression ?(?:error|failed)|checksum|integrity|crc|unknown (?:frame|header)|format not recognized/i.test(
      said,
    )
  )
    return broken(program, why);
  return addRemark(refusal, `${program} failed: ${why}`);
}

const addRemark = ({ reason, fix }: InputError, remark: string): InputError =>
  new InputError('refused', reason, fix && { ...fix, remark });

/** Writes the bytes as fast as they are taken. A source that fails ends the input, and its error counts before that of the reader. */
function feed(bytes: Bytes, input: Writable): { throwIfFailed(): void } {
  let failure: { readonly error: unknown } | undefined;
  let wake = (): void => {};
  // Why it takes no more is told at its other end.
  input.on('error', () => wake()).on('close', () => wake());
  const write = async () => {
    for await (const piece of bytes) {
      if (input.destroyed) return;
      // With the end in the same turn zlib would drop what the last piece holds, where the stream is cut off.
      await new Promise<void>((resolve) => {
        wake = resolve;
        input.write(piece, () => resolve());
      });
    }
  };
  write()
    .catch((error: unknown) => {
      failure = { error };
    })
    .finally(() => input.end());
  return {
    throwIfFailed() {
      if (failure !== undefined) throw failure.error;
    },
  };
}

/** The pieces of a stream. Unlike its own iterator this gives all that came before an error. */
async function* piecesOf(stream: Readable): AsyncGenerator<Buffer, void> {
  const waiting: Buffer[] = [];
  let end: { readonly error?: unknown } | undefined;
  let wake = (): void => {};
  const ends = (error?: unknown) => {
    end ??= { error };
    wake();
  };
  stream.on('end', ends).on('error', ends);
  stream.on('data', (piece: Buffer) => {
    // A piece that stays in the stream is lost with an error, so one more is taken than is asked for.
    if (waiting.push(piece) > 1) stream.pause();
    wake();
  });
  for (;;) {
    const piece = waiting.shift();
    if (piece !== undefined) yield piece;
    else if (end?.error !== undefined) throw end.error;
    else if (end !== undefined) return;
    else
      await new Promise<void>((resolve) => {
        wake = resolve;
        stream.resume();
      });
  }
}
