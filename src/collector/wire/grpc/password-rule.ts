// Merged into src/collector/wire/grpc/tokens.ts
export * from './tokens.ts';
