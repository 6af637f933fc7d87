// Merged into src/model/causes/certificate.ts
export * from './certificate.ts';
