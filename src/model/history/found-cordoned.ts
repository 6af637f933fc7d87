// Merged into src/model/history/cordoned-nodes.ts
export * from './cordoned-nodes.ts';
