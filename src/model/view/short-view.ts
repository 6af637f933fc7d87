// Merged into src/model/view/short-names.ts
export * from './short-names.ts';
