import type { Outcome } from '../../collector/discovery/candidate.ts';
import { type Discovery, discover, whatToDo } from '../../collector/discovery/discover.ts';
import { certificateEnds, unreadCertificates } from '../../collector/poll/certificate-ends.ts';
import { paragraph } from '../../report/paragraph.ts';
import { clean, cleanLines, jsonText, type PrintableText } from '../../text/clean.ts';
import { checkedHostRoot } from '../options/discovery.ts';
import { readSettings } from '../options/read-settings.ts';
import { print } from '../process/standard-output.ts';

export type DiscoverFlags = { readonly output: 'text' | 'json'; readonly hostRoot?: string | undefined };

/** Prints every place where etcd was looked for; exit code 0 when one of them fits. */
export async function discoverHere({ output, hostRoot }: DiscoverFlags): Promise<number> {
  const root = checkedHostRoot(readSettings(['hostRoot'], { hostRoot }, process.env, undefined));
  const discovery = discover({ hostRoot: root, all: true });
  await print(output === 'json' ? asJson(discovery, root) : asText(discovery));
  return discovery.chosen === undefined ? 1 : 0;
}

const words: Readonly<Record<Outcome['state'], string>> = {
  parsed: 'found',
  absent: 'absent',
  denied: 'denied',
  'not-etcd': 'no etcd',
  unusable: 'unusable',
};

function asText({ candidates, chosen }: Discovery): PrintableText {
  const widest = Math.max(...candidates.map(({ distribution }) => distribution.length));
  const places = candidates.flatMap(({ distribution, path, outcome }) => {
    const mark = path === chosen?.path && outcome.state === 'parsed' ? '*' : ' ';
    const reason = reasonOf(outcome);
    return [
      `${mark} ${words[outcome.state].padEnd(8)}  ${distribution.padEnd(widest)}  ${path}`,
      ...(reason === undefined ? [] : [`      ${reason}`]),
    ];
  });
  const found = chosen === undefined ? [] : [`found: ${chosen.distribution}, from ${chosen.path}`, ...rowsOf(chosen)];
  const lines = [...places, '', ...found].map((line) => `${clean(line)}\n`).join('');
  return cleanLines(chosen === undefined ? lines + paragraph(whatToDo(candidates), 'no etcd found: ') : lines);
}

/** Everything that was found, a line each. */
function rowsOf({ found }: NonNullable<Discovery['chosen']>): string[] {
  const { endpoints, peers, metricsUrls, tls, dataDir, walDir, certificateFiles, unreadFiles = [], owner } = found;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['endpoints', endpoints.join(',')],
    ['peers', peers?.endpoints.join(',')],
    ['metrics', metricsUrls.join(',') || undefined],
    ['cacert', tls.ca],
    ['cert', tls.cert],
    ['key', tls.key],
    ['data', dataDir],
    ['log', walDir],
    ['run by', owner?.name],
    ...certificateEnds(certificateFiles).map(({ what, notAfter }) => ['', `${what} expires ${day(notAfter)}`] as const),
    ...unreadCertificates([...certificateFiles, ...unreadFiles]).map(({ text }) => ['unread', text] as const),
  ];
  return rows.flatMap(([name, value]) => (value === undefined ? [] : [`  ${name.padEnd(10)}${value}`]));
}

/** The line below a candidate: why it is not used; undefined for one that fits or does not exist. */
function reasonOf(outcome: Outcome): string | undefined {
  if (outcome.state === 'absent') return undefined;
  if (outcome.state !== 'parsed') return outcome.reason;
  const { owner } = outcome.found;
  return owner?.trusted === false ? `run by ${owner.name}: not preferred, and no password is sent to it` : undefined;
}

function asJson({ candidates, chosen }: Discovery, hostRoot: string): PrintableText {
  const report = {
    schema: 'etcdoc.discover/v1',
    hostRoot,
    chosen: chosen === undefined ? null : { distribution: chosen.distribution, path: chosen.path, ...chosen.found },
    certificates: certificateEnds(chosen?.found.certificateFiles ?? []).map(({ what, notAfter }) => ({
      what,
      notAfter: new Date(notAfter).toISOString(),
    })),
    advice: chosen === undefined ? whatToDo(candidates) : null,
    candidates: candidates.map(({ distribution, path, outcome }) => ({
      distribution,
      path,
      state: outcome.state,
      reason: outcome.state === 'parsed' ? null : outcome.reason,
      found: outcome.state === 'parsed' ? { distribution, ...outcome.found } : null,
    })),
  };
  return jsonText(report, 2);
}

function day(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}
