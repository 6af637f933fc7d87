// Merged into src/model/view/leadership.ts
export * from './leadership.ts';
