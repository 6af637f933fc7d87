// Merged into src/report/period/html.ts
export * from './html.ts';
