import type { Troubles } from './trouble.ts';

export const ends: Troubles = {};
