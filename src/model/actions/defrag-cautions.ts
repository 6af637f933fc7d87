// Merged into src/model/actions/defrag.ts
export * from './defrag.ts';
