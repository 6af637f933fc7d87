// Merged into src/model/causes/not-catching-up.ts
export * from './not-catching-up.ts';
