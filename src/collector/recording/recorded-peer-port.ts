// Merged into src/collector/recording/recorded-surroundings.ts
export * from './recorded-surroundings.ts';
