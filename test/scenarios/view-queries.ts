import type { CheckId } from '../../src/model/core/check-id.ts';
import type { Finding } from '../../src/model/view/finding.ts';
import type { ClusterView, HealthLabel, MemberView } from '../../src/model/view/view.ts';

/** Returns the HEALTH column, keyed by member label. */
export function getHealthLabels(view: ClusterView): Record<string, HealthLabel> {
  return Object.fromEntries(view.members.map(({ label, health }) => [label, health]));
}

/** Returns each finding as "check-id subject". */
export function listFindingKeys(view: ClusterView): string[] {
  return view.findings.map(({ check, subjectName }) => `${check} ${subjectName}`);
}

/** `key` has the form "check-id subject". */
export function getFinding(view: ClusterView, key: string): Finding | undefined {
  return view.findings.find(({ check, subjectName }) => `${check} ${subjectName}` === key);
}

/** Whether the event log records the end of an alert of this check. */
export function hasResolved(view: ClusterView, check: CheckId, subject = 'cluster'): boolean {
  return view.events.some(({ kind, alertKey }) => kind === 'OK' && alertKey === `${check} ${subject}`);
}

/** Returns the events, newest first, as "KIND subject text". */
function formatEvents(view: ClusterView): string[] {
  return view.events.map(({ kind, subjectName, text }) => [kind, subjectName, text].filter(Boolean).join(' '));
}

/** Throws if the view has no such member. */
export function getMemberRow(view: ClusterView, label: string): MemberView {
  const row = view.members.find((member) => member.label === label);
  if (row === undefined) throw new Error(`no row for ${label}: ${summarizeView(view)}`);
  return row;
}

/** Whether all members respond with metrics, the cluster has a leader, and no finding is a warning or worse. */
export function isClusterHealthy(view: ClusterView, members: number): boolean {
  return (
    view.members.length === members &&
    view.members.every(({ level, access }) => level === 'ok' && access === 'full') &&
    view.freshness.state === 'complete' &&
    view.quorum.state === 'ok' &&
    view.quorum.healthy === view.quorum.voters &&
    view.leader.name !== undefined &&
    view.findings.every(({ severity }) => severity === 'info')
  );
}

/** Summarizes a view for a failure message. */
export function summarizeView(view: ClusterView | undefined): string {
  if (view === undefined) return 'none';
  const { quorum, leader, freshness, endpoints } = view;
  const overview = {
    quorum,
    leader: leader.name,
    freshness: freshness.state,
    health: getHealthLabels(view),
    endpoints,
  };
  const trouble = view.members.flatMap(({ label, problem }) => (problem === undefined ? [] : [`${label} ${problem}`]));
  const findings = view.findings.map(({ check, subjectName, text }) => `${check} ${subjectName}: ${text}`);
  return JSON.stringify({ ...overview, trouble, findings, events: formatEvents(view).slice(0, 12) }, null, 1);
}
