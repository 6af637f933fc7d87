// Merged into src/model/basics/screen-options.ts
export * from './screen-options.ts';
