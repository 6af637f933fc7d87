import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '../../lab/cluster/cluster.ts';
import type { Contract } from '../../lab/contract/contract.ts';
import { type Part, probes } from '../../lab/contract/parts.ts';
import { locateRecord } from '../../lab/contract/records.ts';
import { renderThresholdConfig } from '../../lab/contract/thresholds.ts';
import { shippedFolders } from '../build/shipped-hashes.ts';
import { configExample } from '../package/config-example.ts';
import { step } from '../shared/steps.ts';
import { pruneEarlierRecords } from './prune-records.ts';
import { writeUserFiles } from './user-files.ts';

const root = join(import.meta.dirname, '../..');

/** Writes test/released/VERSION: the shipped files, the files that dist/etcdoc.js writes, and its public interface. */
export async function recordContract(version: string): Promise<void> {
  process.env.ETCDOC_TESTED_PROGRAM = join(root, 'dist/etcdoc.js');
  const folder = locateRecord(version);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(folder, 'recordings'), { recursive: true });
  for (const name of shippedFolders)
    cpSync(join(root, name), join(folder, name), {
      recursive: true,
      filter: (path) => !path.endsWith('dashboard.json'),
    });
  writeFileSync(join(folder, 'systemd/config.yaml'), configExample());
  await step('Recording a node reboot', () => writeUserFiles(folder));

  const cluster = await startCluster({ members: 3 });
  try {
    const contract: Partial<Record<Part, Contract>> = {};
    for (const part of Object.keys(probes) as Part[]) {
      if (part === 'thresholds' && contract.settings)
        writeFileSync(join(folder, 'config.yaml'), renderThresholdConfig(contract.settings));
      contract[part] = await step(`Probing ${part}`, () => probes[part]({ folder, cluster: () => cluster }));
    }
    writeFileSync(join(folder, 'contract.json'), `${JSON.stringify(contract)}\n`);
    pruneEarlierRecords(version);
  } finally {
    await cluster.stop();
  }
}
