import { bundleFiles } from '../../../logs/sources/bundle-layout.ts';
import { wrapParagraph } from '../../../report/text-layout.ts';
import { clean, cleanLines, type PrintableText, redactUrls } from '../../../text/clean.ts';
import { formatBytes } from '../../../util/format.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { formatRfc3339 } from '../../../util/time.ts';

export type BundleFile = { readonly name: string; readonly text: string; readonly about: string };

/** A part that was skipped or failed. The `part` of a diagnostic is its id. */
export type BundleGap = {
  readonly part: string;
  readonly reason: string;
  readonly isDiagnostic?: boolean;
  /** The part could not be read. Otherwise it does not apply here, or a bundle leaves it out by design. */
  readonly isFailure?: boolean | undefined;
};

export type Bundle = {
  readonly files: readonly BundleFile[];
  readonly gaps: readonly BundleGap[];
};

type BundleOrigin = { readonly etcdoc: string; readonly host: string; readonly at: number };

export const listFailedParts = ({ gaps }: Bundle): readonly BundleGap[] => gaps.filter(({ isFailure }) => isFailure);

/** The contents file, for the person who receives the bundle. */
export function formatBundleContents(bundle: Bundle, { etcdoc, host, at }: BundleOrigin): PrintableText {
  const title = wrapParagraph(`etcdoc ${etcdoc} bundle from ${host}, ${formatRfc3339(at)}`);
  return cleanLines([title, ...formatSections(bundle), 'Read it with: etcdoc inspect ARCHIVE\n'].join('\n'));
}

/** What the command prints. The path is never wrapped, so that it can be copied. */
export function formatBundleSummary(bundle: Bundle, path: string, bytes: number): PrintableText {
  const name = path === '-' ? 'the bundle to standard output' : clean(quoteShellArg(path));
  const failed = listFailedParts(bundle);
  const warning =
    failed.length === 0 ? [] : [wrapParagraph(`The bundle is incomplete. Not read: ${listParts(failed)}.`)];
  return cleanLines([...formatSections(bundle), ...warning, `Wrote ${name} (${formatBytes(bytes)})\n`].join('\n'));
}

const privacyNote =
  'The bundle has host names, addresses, file paths, user names and the keys of Kubernetes, but no stored values, private keys, passwords or tokens. Of other keys, it has only the first word and a hash. In the text of a log message, a secret can be recognized only by its label or form.';

function formatSections({ files, gaps }: Bundle): readonly string[] {
  const width = Math.max(0, ...files.map(({ name }) => name.length));
  const formatFile = ({ name, text, about }: BundleFile) =>
    wrapParagraph(about, `  ${name.padEnd(width)} ${formatBytes(Buffer.byteLength(text)).padStart(5)}  `);
  const missing = [...Map.groupBy(gaps, ({ reason }) => reason)].map(([reason, same]) =>
    wrapParagraph(`${listParts(same)}: ${redactUrls(reason)}`, '  - '),
  );
  const quoting = files
    .map(({ name }) => name)
    .filter((name) => name !== bundleFiles.contents && name !== bundleFiles.host);
  return [
    `Contents:\n${files.map(formatFile).join('')}`,
    `Not included:\n${missing.join('')}`,
    wrapParagraph(
      `${privacyNote} Before you publish the bundle, read every file that can quote the log: ${quoting.join(', ')}.`,
    ),
  ];
}

function listParts(gaps: readonly BundleGap[]): string {
  const ids = gaps.flatMap(({ part, isDiagnostic }) => (isDiagnostic ? part : []));
  const others = gaps.flatMap(({ part, isDiagnostic }) => (isDiagnostic ? [] : part));
  return [...new Set(others), ...(ids.length === 0 ? [] : [`diagnose ${ids.join(', ')}`])].join(' and ');
}
