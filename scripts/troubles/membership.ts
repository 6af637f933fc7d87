import type { Troubles } from './trouble.ts';

export const membership: Troubles = {};
