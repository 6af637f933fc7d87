import type { CertificateSample } from '../../model/sample/sample.ts';
import { readCertificates, readTrusted, type Trusted } from '../../system/pem/pem-files.ts';
import { errorMessage } from '../../text/errors.ts';
import type { CertificateFile } from '../discovery/candidate.ts';
import { openHost } from '../discovery/host-files.ts';

/** When the certificates in these files expire. Files that cannot be read are left out. */
export function certificateEnds(files: readonly CertificateFile[]): CertificateSample[] {
  return files.flatMap(({ what, path }) => {
    const { ends } = endsIn({ what, path });
    // In a chain the first certificate counts. In a CA bundle the newest one counts, because old CAs stay there for old clients.
    const notAfter = isCaBundle(what) ? Math.max(...ends) : ends[0];
    return notAfter === undefined || !Number.isFinite(notAfter) ? [] : [{ what: `${what} ${path}`, notAfter }];
  });
}

/** The files that cannot be read, each with a sentence that says why and what to do. */
export function unreadCertificates(
  files: readonly CertificateFile[],
): { readonly path: string; readonly text: string }[] {
  return files.flatMap(({ what, path }) => {
    const { problem } = endsIn({ what, path });
    return problem === undefined ? [] : [{ path, text: `${what} ${problem}` }];
  });
}

const refusals = {
  denied: 'cannot be read: permission denied (run as root)',
  absent: 'is configured but does not exist',
} as const;

/** Knows when the certificates in these files expire, and reads them once an hour. */
export function watchCertificates(files: readonly CertificateFile[]) {
  let ends: readonly CertificateSample[] = [];
  let problems: readonly string[] = [];
  let dueAt = Number.NEGATIVE_INFINITY;
  return {
    /** Undefined when there are no certificates. */
    ends: (): readonly CertificateSample[] | undefined => {
      if (performance.now() >= dueAt) {
        ends = certificateEnds(files);
        problems = unreadCertificates(files).map(({ text }) => `${text}; its expiry is not monitored`);
        dueAt = performance.now() + hourMs;
      }
      return ends.length > 0 ? ends : undefined;
    },
    /** One sentence for each file that could not be read. */
    problems: () => problems,
    /** To be called when a file has changed: `ends` then reads all of them again. */
    readAgain: () => {
      dueAt = Number.NEGATIVE_INFINITY;
    },
  };
}

const hourMs = 3_600_000;

function endsIn({ what, path }: CertificateFile): { readonly ends: readonly number[]; readonly problem?: string } {
  // Another user's process may have named it: only a small regular file is read.
  const read = openHost().read(path);
  if (read.state !== 'text')
    return { ends: [], problem: `${path} ${read.state === 'unusable' ? read.reason : refusals[read.state]}` };
  try {
    const { all, leftOut }: Trusted = isCaBundle(what) ? readTrusted({ path }) : readCertificates({ path }, 'cert');
    return { ends: all.map(({ validTo }) => Date.parse(validTo)), ...(leftOut && { problem: leftOut }) };
  } catch (error) {
    return { ends: [], problem: errorMessage(error) };
  }
}

const isCaBundle = (what: CertificateFile['what']): boolean => what === 'CA' || what === 'peer CA';
