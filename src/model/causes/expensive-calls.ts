// Merged into src/model/causes/overload.ts
export * from './overload.ts';
