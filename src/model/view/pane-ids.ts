// `npm run generate` writes this file from src/ui/panes/records.ts, so that the config reader need not load the screen.

export const paneIds = [
  'advice',
  'members',
  'chart',
  'chart-2',
  'chart-3',
  'chart-4',
  'events',
  'maintenance',
  'leaders',
  'writers',
  'cluster',
] as const;
