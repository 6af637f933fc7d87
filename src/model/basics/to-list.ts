// Merged into src/model/basics/get-or-create.ts
export * from './get-or-create.ts';
