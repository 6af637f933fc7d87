// Merged into src/model/view/derive-view.ts
export * from './derive-view.ts';
