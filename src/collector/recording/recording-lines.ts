// Merged into src/collector/recording/recording-files.ts
export * from './recording-files.ts';
