// Merged into src/model/history/spell.ts
export * from './spell.ts';
