import type { TimelineEntry } from '../../src/model/view/timeline-entry.ts';
import type { ClusterView } from '../../src/model/view/view.ts';

/** Adds one timeline entry for each event to a synthetic view, unless the view already has a timeline. */
export function withTimeline(view: ClusterView): ClusterView {
  const timeline = view.events.map((event, index): TimelineEntry => {
    const alert = view.alerts.find(({ key, clearedAt }) => key === event.alertKey && clearedAt === undefined);
    const text = [event.subjectName, event.text].filter(Boolean).join(' ');
    return {
      id: String(index),
      kind: toEntryKind(event.kind),
      at: event.at,
      endedAt: alert ? undefined : event.at,
      severity: alert?.severity ?? 'info',
      text,
      short: text.split(' ').slice(0, 3).join(' '),
      alertKeys: alert && [alert.key],
      events: [event],
    };
  });
  return { timeline, ...view };
}

function toEntryKind(kind: string): 'mark' | 'note' | 'incident' {
  if (kind === 'MARK') return 'mark';
  return kind === 'INFO' ? 'note' : 'incident';
}
