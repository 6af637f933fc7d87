// Merged into src/daemon/http/transport.ts
export * from './transport.ts';
