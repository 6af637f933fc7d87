import type { Troubles } from './trouble.ts';

export const clients: Troubles = {};
