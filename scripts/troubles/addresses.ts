import type { Troubles } from './trouble.ts';

export const addresses: Troubles = {};
