// Merged into src/model/rules/series-store.ts
export * from './series-store.ts';
