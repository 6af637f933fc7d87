// Merged into src/daemon/peers/peer-liveness.ts
export * from './peer-liveness.ts';
