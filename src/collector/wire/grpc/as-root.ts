// Merged into src/collector/wire/grpc/rpc-error-text.ts
export * from './rpc-error-text.ts';
