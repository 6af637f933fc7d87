// Merged into src/collector/recording/recorded-fields.ts
export * from './recorded-fields.ts';
