// Merged into src/model/actions/defrag-rule/parse.ts
export * from './parse.ts';
