import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { incidents, selectByName } from '../../lab/faults/catalogue.ts';
import { keepDataInMemory } from '../shared/data-in-memory.ts';
import { parseOrExit } from '../shared/steps.ts';
import { runIncident } from './run-incident.ts';

// Injects faults into real clusters and prints the first cause that etcdoc reports, the delay, and any false alarms.
// --record also records the recovery and saves the samples for the tests. A slow disk needs strace.
// npm run incidents -- [NAME...] [--record]

keepDataInMemory();
const { selected, record } = parseOrExit('incidents', () => {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { record: { type: 'boolean' } } });
  return { selected: selectByName(incidents, positionals), record: values.record };
});
let passed = 0;
printRow('INCIDENT', 'EXPECTED', 'NAMED FIRST', 'AFTER s', 'OK', 'FALSE ALARMS');
for (const incident of selected) {
  const { name, expected } = incident;
  const target = record
    ? join(import.meta.dirname, `../../test/fixtures/recordings/faults/${name}.ndjson.gz`)
    : undefined;
  const cause = expected.cause ?? '-';
  try {
    const { first, seconds, falseAlarms } = await runIncident(incident, target);
    const ok = first === expected.cause && falseAlarms.length === 0;
    if (ok) passed += 1;
    printRow(name, cause, first ?? '-', seconds?.toFixed(1) ?? '-', ok ? 'yes' : 'NO', falseAlarms.join(' '));
  } catch (error) {
    printRow(name, cause, 'not played', '-', 'NO', error instanceof Error ? error.message : String(error));
  }
}
process.stdout.write(`${passed} of ${selected.length} as expected\n`);
process.exit(passed === selected.length ? 0 : 1);

function printRow(...cells: string[]): void {
  const padded = cells.map((cell, index) => cell.padEnd([22, 20, 20, 8, 5][index] ?? 0));
  process.stdout.write(`${padded.join(' ').trimEnd()}\n`);
}
