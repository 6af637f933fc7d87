import { createHash } from 'node:crypto';
import type { Level } from '../../model/core/severity.ts';
import { withSeverityMarker } from '../../model/core/severity.ts';
import { metricRegistry } from '../../model/metrics/registry.ts';
import { getDiagnosis } from '../../model/summary/diagnosis.ts';
import type { StateColor } from '../../model/summary/state-definition.ts';
import { formatHealth, isRebooting } from '../../model/view/nodes/reboots.ts';
import { shortenViewNames } from '../../model/view/short-names.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { baseStylesheet, renderBadge, renderDocument, renderHtmlTable } from '../../report/html/document.ts';
import type { Markup } from '../../report/html/markup.ts';
import { html } from '../../report/html/markup.ts';
import { clean, redactUrls } from '../../text/clean.ts';
import { formatValue } from '../../util/format.ts';
import { formatRfc3339 } from '../../util/time.ts';
import type { DaemonState } from '../state/daemon-state.ts';
import { isLoopStalled } from '../state/daemon-state.ts';
import type { PageClient, PageData, PageResponse } from './page.ts';
import { contentTypes } from './page.ts';

const maxListedMembers = 32;
const maxTextLength = 4000;
const styleHash = createHash('sha256').update(baseStylesheet.markup).digest('base64');

/** Shows the screen's first lines and the members. The page loads no resources and has no scripts. */
export function renderIndexPage({ daemonState, version, pages }: PageData, { isTrusted }: PageClient): PageResponse {
  const { view, node, intervalSeconds } = daemonState;
  const lastSample =
    view && `The last sample, of cluster ${view.clusterId ?? '(unknown id)'}, is from ${formatRfc3339(view.at)}.`;
  const links = pages.map(({ path, description }) => html`<li><a href="${path}">${path}</a>: ${description}</li>\n`);
  const body = html`<h1>etcdoc ${version} on ${redact(node)}</h1>
${renderCluster(daemonState, isTrusted)}
<h2>This daemon</h2>
<p>It polls every ${intervalSeconds} s. ${redact(lastSample)}</p>
<ul>
${links}</ul>
`;
  return {
    status: 200,
    type: contentTypes.html,
    body: renderDocument('etcdoc', baseStylesheet, body),
    headers: {
      'Content-Security-Policy': `default-src 'none'; style-src 'sha256-${styleHash}'; frame-ancestors 'none'`,
    },
  };
}

function renderCluster(daemonState: DaemonState, isTrusted: boolean): Markup {
  if (isLoopStalled(daemonState)) return renderVerdict('UNKNOWN', 'gray', 'No new samples are arriving.');
  if (daemonState.view === undefined)
    return renderVerdict('UNKNOWN', 'gray', 'etcdoc is waiting for the first sample.');
  const view = shortenViewNames(daemonState.view);
  const diagnosis = getDiagnosis(view);
  const { badge } = diagnosis;
  const { headline, effect } = isTrusted ? diagnosis : summarizeForOthers(daemonState);
  const rows = view.members.slice(0, maxListedMembers).map((member) => renderMember(view, member));
  const table = renderHtmlTable(['member', 'role', 'health', 'fsync p99', 'commit p99', 'database'], rows);
  const disabled = view.disabledChecks?.length ? `Disabled checks: ${view.disabledChecks.join(', ')}.` : '';
  return html`${renderVerdict(badge.label, badge.color, headline)}
<p>${redact(effect)} ${disabled}</p>
<h2>Members</h2>
${rows.length > 0 ? table : html`<p>No member was found.</p>`}`;
}

function summarizeForOthers({ firing }: DaemonState): { readonly headline: string; readonly effect: string } {
  const checks = [...new Set(firing.map(({ alert }) => alert.check))];
  return {
    headline: checks.length > 0 ? `Firing alerts: ${checks.join(', ')}.` : 'No alert is firing.',
    effect: "The diagnosis is shown only on the daemon's host, or with the token of --token-file.",
  };
}

const renderVerdict = (label: string, color: StateColor, headline: string): Markup =>
  html`<p class="answer ${color}">${renderBadge(label, color)} ${redact(headline)}</p>`;

const levelColors: Readonly<Record<Level, StateColor>> = {
  ok: 'green',
  warning: 'orange',
  critical: 'orange',
  unknown: 'gray',
};

function renderMember(view: ClusterView, member: MemberView): (string | Markup)[] {
  const color = isRebooting(view, member) ? 'blue' : levelColors[member.level];
  const values = (['walFsyncP99', 'backendCommitP99', 'dbSizeBytes'] as const).map((metric) => {
    const { value, level } = member.readings[metric];
    return value === undefined ? '-' : withSeverityMarker(formatValue(value, metricRegistry[metric].unit), level);
  });
  return [redact(member.label), member.role, renderBadge(formatHealth(view, member), color), ...values];
}

const redact = (text = ''): string => redactUrls(clean(text.slice(0, maxTextLength)));
