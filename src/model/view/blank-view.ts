// Merged into src/model/view/view.ts
export * from './view.ts';
