// Merged into src/collector/wire/grpc/writing-client.ts
export * from './writing-client.ts';
