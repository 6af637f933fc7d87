// Merged into src/model/history/member-history.ts
export * from './member-history.ts';
