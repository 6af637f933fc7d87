// Merged into src/collector/wire/tls-error-text.ts
export * from './tls-error-text.ts';
