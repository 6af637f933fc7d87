// Merged into src/model/actions/outcome.ts
export * from './outcome.ts';
