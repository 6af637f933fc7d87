import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const recordsFolder = join(import.meta.dirname, '../../test/released');

/** The folder of each recorded release, which is named after its version. 0.1.0 has two, with `+COMMIT` appended. */
export const recordNames = readdirSync(recordsFolder).filter((name) => /^\d+\.\d+\.\d+/.test(name));

export const locateRecord = (name: string): string => join(recordsFolder, name);
