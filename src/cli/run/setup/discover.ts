import { join } from 'node:path';
import { listUnreadableCertificates, readCertificateExpiries } from '../../../collector/poll/certificate-expiry.ts';
import type { Candidate, DiscoveryOutcome } from '../../../etcd/discovery/candidate.ts';
import {
  type Discovery,
  discover,
  explainFailedDiscovery,
  formatFallbackWarning,
} from '../../../etcd/discovery/discover.ts';
import { canSeePath, canSeeProcesses, detectVisibility } from '../../../etcd/discovery/visibility.ts';
import { listKubeconfigs } from '../../../model/commands/distributions.ts';
import type { ExitCode } from '../../../model/summary/verdict.ts';
import { wrapParagraph } from '../../../report/text-layout.ts';
import { isReadable } from '../../../system/regular-file.ts';
import { clean, cleanLines, formatJson, type PrintableText, redactUrls } from '../../../text/clean.ts';
import { redactSecrets } from '../../../text/secrets.ts';
import { formatDay, formatIsoTime } from '../../../util/time.ts';
import { readConfigFile } from '../../options/config-file.ts';
import { resolveHostRoot } from '../../options/discovery.ts';
import { readSettings } from '../../options/read-settings.ts';
import { print } from '../../process/standard-output.ts';

export type DiscoverFlags = { readonly output: 'text' | 'json'; readonly hostRoot?: string | undefined };

/** Prints every location that was searched. */
export async function runDiscoverCommand({ output, hostRoot }: DiscoverFlags): Promise<number> {
  const root = resolveHostRoot(readSettings(['hostRoot'], { hostRoot }, process.env, undefined));
  const discovery = discover({ hostRoot: root, all: true });
  const visibility = detectVisibility({ hostRoot: root });
  const report: DiscoveryReport = {
    ...discovery,
    advice: discovery.chosen
      ? undefined
      : explainFailedDiscovery(discovery.candidates, root) + (await describeConfigured()),
    kubeconfig:
      discovery.chosen &&
      listKubeconfigs(discovery.chosen.id)
        .map((path) => join(root, path))
        .find(isReadable),
    isInvisible: ({ path, outcome }) =>
      outcome.state === 'absent' &&
      !(path.startsWith('/proc/') ? canSeeProcesses(visibility) : canSeePath(visibility, join(root, path))),
  };
  await print(output === 'json' ? formatJsonReport(report, root) : formatText(report));
  return getDiscoveryExitCode(report);
}

/** A location that could not be read can hide an etcd, or the one that should have been chosen. */
function getDiscoveryExitCode({ chosen, skipped, candidates, isInvisible }: DiscoveryReport): ExitCode {
  if (chosen !== undefined) return skipped === undefined ? 0 : 3;
  return candidates.some((candidate) => candidate.outcome.state === 'denied' || isInvisible(candidate)) ? 3 : 1;
}

type DiscoveryReport = Discovery & {
  /** Set if no etcd was found. */
  readonly advice: string | undefined;
  /** The readable kubeconfig through which unreachable metrics are read. */
  readonly kubeconfig: string | undefined;
  readonly isInvisible: (candidate: Candidate) => boolean;
};

/** A configured address makes discovery unnecessary. An invalid config file is left to the commands that use it. */
async function describeConfigured(): Promise<string> {
  const config = await readConfigFile(undefined, process.env).catch(() => undefined);
  const { endpoints, metricsUrls } = readSettings(['endpoints', 'metricsUrls'], {}, process.env, config);
  const setting = endpoints?.value === '' ? metricsUrls : endpoints;
  return setting
    ? `. Other commands need no discovery: they use ${redactSecrets(redactUrls(setting.value))} from ${setting.from}`
    : '';
}

const stateLabels: Readonly<Record<DiscoveryOutcome['state'], string>> = {
  parsed: 'found',
  absent: 'absent',
  denied: 'denied',
  'not-etcd': 'no etcd',
  unusable: 'unusable',
};

function formatText(discovery: DiscoveryReport): PrintableText {
  const { candidates, chosen, advice, isInvisible } = discovery;
  const width = Math.max(...candidates.map(({ distribution }) => distribution.length));
  const locations = candidates.flatMap((candidate) => {
    const { distribution, path, outcome } = candidate;
    const label = isInvisible(candidate) ? 'unknown' : stateLabels[outcome.state];
    const mark = path === chosen?.path && outcome.state === 'parsed' ? '*' : ' ';
    const reason = explainOutcome(outcome);
    return [
      `${mark} ${label.padEnd(8)}  ${distribution.padEnd(width)}  ${path}`,
      ...(reason === undefined ? [] : [`      ${reason}`]),
    ];
  });
  const found =
    chosen === undefined
      ? []
      : [`found: ${chosen.distribution}, from ${chosen.path}`, ...formatDetails(chosen, discovery.kubeconfig)];
  const lines = [...locations, '', ...found].map((line) => `${clean(line)}\n`).join('');
  if (advice !== undefined) return cleanLines(lines + wrapParagraph(advice, 'no etcd found: '));
  const warning = formatFallbackWarning(discovery);
  return cleanLines(warning === undefined ? lines : `${lines}\n${wrapParagraph(warning, 'warning: ')}`);
}

function formatDetails({ found }: NonNullable<Discovery['chosen']>, kubeconfig: string | undefined): string[] {
  const { endpoints, peers, metricsUrls, tls, dataDir, walDir, certificateFiles, unreadFiles = [], owner } = found;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['endpoints', endpoints.join(',')],
    ['peers', peers?.endpoints.join(',')],
    ['metrics', metricsUrls.join(',') || undefined],
    ['', kubeconfig && `for other members, if unreachable: a port-forward with ${kubeconfig}`],
    ['cacert', found.isSelfSigned ? 'none: etcd runs with --auto-tls, so its certificates are not verified' : tls.ca],
    ['cert', tls.cert],
    ['key', tls.key],
    ['data', dataDir],
    ['log', walDir],
    ['run by', owner?.name],
    ['unit', found.unit && `${found.unit.name}${found.unit.isMasked ? ' (masked)' : ''}`],
    ...readCertificateExpiries(certificateFiles).map(
      ({ what, notAfter }) => ['', `${what} expires ${formatDay(notAfter)}`] as const,
    ),
    ...listUnreadableCertificates([...certificateFiles, ...unreadFiles]).map(({ text }) => ['unread', text] as const),
  ];
  return rows.flatMap(([name, value]) => (value === undefined ? [] : [`  ${name.padEnd(10)}${value}`]));
}

/** Explains why a candidate is not used. Returns undefined if it is usable or absent. */
function explainOutcome(outcome: DiscoveryOutcome): string | undefined {
  if (outcome.state === 'absent') return undefined;
  if (outcome.state !== 'parsed') return outcome.reason;
  const { owner } = outcome.found;
  return owner?.trusted === false ? `run by ${owner.name}: not preferred, and no password is sent to it` : undefined;
}

function formatJsonReport(discovery: DiscoveryReport, hostRoot: string): PrintableText {
  const { candidates, chosen, advice = null, isInvisible } = discovery;
  const report = {
    schema: 'etcdoc.discover/v1',
    hostRoot,
    chosen: chosen === undefined ? null : { distribution: chosen.distribution, path: chosen.path, ...chosen.found },
    certificates: readCertificateExpiries(chosen?.found.certificateFiles ?? []).map(({ what, notAfter }) => ({
      what,
      notAfter: formatIsoTime(notAfter),
    })),
    kubeconfig: discovery.kubeconfig ?? null,
    advice,
    warning: (chosen && formatFallbackWarning(discovery)) ?? null,
    candidates: candidates.map(({ distribution, path, outcome }) => ({
      distribution,
      path,
      state: outcome.state,
      reason: outcome.state === 'parsed' ? null : outcome.reason,
      isVisible: !isInvisible({ distribution, path, outcome }),
      found: outcome.state === 'parsed' ? { distribution, ...outcome.found } : null,
    })),
  };
  return formatJson(report, 2);
}
