import type { CertificateSample } from '../../model/sample/sample.ts';
import { readCertificates, readTrustedCas, type TrustedCas } from '../../system/pem/pem-files.ts';
import { errorMessage } from '../../text/errors.ts';
import { hourMs } from '../../util/time.ts';
import type { CertificateFile } from '../discovery/candidate.ts';
import { openHost } from '../discovery/host-files.ts';

/** Skips unreadable files. */
export function readCertificateExpiries(files: readonly CertificateFile[]): CertificateSample[] {
  return files.flatMap(({ what, path }) => {
    const { expiries } = readExpiries({ what, path });
    // A chain expires with its leaf. A CA bundle expires with its newest CA, because old ones stay for old clients.
    const notAfter = isCaBundle(what) ? Math.max(...expiries) : expiries[0];
    return notAfter === undefined || !Number.isFinite(notAfter) ? [] : [{ what: `${what} ${path}`, notAfter }];
  });
}

export function listUnreadableCertificates(files: readonly CertificateFile[]): { path: string; text: string }[] {
  return files.flatMap(({ what, path }) => {
    const { problem } = readExpiries({ what, path });
    return problem === undefined ? [] : [{ path, text: `${what} ${problem}` }];
  });
}

const readErrors = {
  denied: 'cannot be read: permission denied (run as root)',
  absent: 'is configured but does not exist',
} as const;

/** Caches the expiry times of the certificates in these files for an hour. */
export function watchCertificates(files: readonly CertificateFile[]) {
  let expiries: readonly CertificateSample[] = [];
  let problems: readonly string[] = [];
  let dueAt = Number.NEGATIVE_INFINITY;
  return {
    /** Returns undefined if there are no certificates. */
    getExpiries: (): readonly CertificateSample[] | undefined => {
      if (performance.now() >= dueAt) {
        expiries = readCertificateExpiries(files);
        problems = listUnreadableCertificates(files).map(({ text }) => `${text}; its expiry is not monitored`);
        dueAt = performance.now() + hourMs;
      }
      return expiries.length > 0 ? expiries : undefined;
    },
    problems: () => problems,
    invalidate: () => {
      dueAt = Number.NEGATIVE_INFINITY;
    },
  };
}

function readExpiries({ what, path }: CertificateFile): { expiries: readonly number[]; problem?: string } {
  // Another user's process can name any path, so only a small regular file is read.
  const file = openHost().read(path);
  if (file.state !== 'text')
    return { expiries: [], problem: `${path} ${file.state === 'unusable' ? file.reason : readErrors[file.state]}` };
  try {
    const { certificates, warning }: TrustedCas = isCaBundle(what)
      ? readTrustedCas({ path })
      : readCertificates({ path }, 'cert');
    return { expiries: certificates.map(({ validTo }) => Date.parse(validTo)), ...(warning && { problem: warning }) };
  } catch (error) {
    return { expiries: [], problem: errorMessage(error) };
  }
}

const isCaBundle = (role: CertificateFile['what']): boolean => role === 'CA' || role === 'peer CA';
