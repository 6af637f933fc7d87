// Merged into src/model/alerts/notices.ts
export * from './notices.ts';
