import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The folder of each recorded release, which is named after its version. 0.1.0 has two, with `+COMMIT` appended. */
export const recordNames = readdirSync(import.meta.dirname).filter((name) => /^\d+\.\d+\.\d+/.test(name));

export const locateRecord = (name: string): string => join(import.meta.dirname, name);
