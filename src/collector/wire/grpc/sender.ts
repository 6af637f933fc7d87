// Merged into src/collector/wire/grpc/answers.ts
export * from './answers.ts';
