import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { partsWithOwnInput } from '../../lab/contract/parts.ts';
import { locateRecord, recordNames } from '../../lab/contract/records.ts';

/** Reduces the other records to what their users have stored. Only the newest release is an interface contract. */
export function pruneEarlierRecords(newest: string): void {
  for (const folder of recordNames.filter((name) => name !== newest).map(locateRecord)) {
    const file = join(folder, 'contract.json');
    const parts = Object.entries(JSON.parse(readFileSync(file, 'utf8')));
    const kept = parts.filter(([part]) => partsWithOwnInput.some((name) => name === part));
    writeFileSync(file, `${JSON.stringify(Object.fromEntries(kept), undefined, 2)}\n`);
    // Users edit the ConfigMaps, so those count as stored config files.
    const shipped = globSync(['schema', 'manifests/**/*.yaml'], { cwd: folder, exclude: ['**/config.yaml'] });
    for (const path of shipped) rmSync(join(folder, path), { recursive: true });
  }
}
