import type { RunbookSection } from '../../src/model/core/runbook.ts';

/** A daemon that is down has no series, so the link leads to one that is running. */
const scrapedPages = 'etcdoc_runbook_info';

/** If all daemons are down, their pages are unreachable, but a URL from `--runbook-url` still works. */
export const lastConfiguredPages = "last_over_time(etcdoc_runbook_info{source='setting'}[1d])";

/**
 * Returns a template for the `runbook_url` annotation. Reading the URL with `query` keeps it out of the alert's labels,
 * and sorting keeps it the same between evaluations.
 */
export function buildRunbookTemplate(section: RunbookSection, query: string = scrapedPages): string {
  const firstUrl = '{{ . | sortByLabel "url" | first | label "url" }}';
  return `{{ with query "${query}" }}${firstUrl}{{ else }}docs/runbooks.md{{ end }}#${section}`;
}
