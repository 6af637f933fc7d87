import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { removeAtExit } from '../../../lab/children.ts';
import { writeHostFile } from '../../../lab/hosts/write-host.ts';
import { openHost } from '../../../src/etcd/discovery/host-files.ts';
import { readUnit } from '../../../src/etcd/discovery/systemd/read-unit.ts';
import { isolationSkipReason } from '../../packaging/tools/isolation.ts';
import { bootHost } from '../../packaging/tools/systemd-host.ts';
import { skipFor } from '../../skips.ts';
import { arbitraryUnitFiles } from './systemd/unit-arbitraries.ts';

/** Prints its arguments, then the variables A and B. Each is terminated by a byte that occurs in no unit. */
const program = '/run/show-words';
const script = `#!/bin/sh
for word; do printf '%s\\001' "$word"; done
printf 'A=%s\\001B=%s\\001' "\${A-unset}" "\${B-unset}"
`;

test('etcdoc parses units the same way as systemd', skipFor(isolationSkipReason), async () => {
  const tree = mkdtempSync(join(tmpdir(), 'etcdoc-units-'));
  removeAtExit(tree);
  mkdirSync(join(tree, 'run'), { recursive: true });
  writeHostFile(join(tree, program), script);
  const units = await fc.sample(arbitraryUnitFiles, { numRuns: 150 });
  const placed = (text: string) => text.replaceAll('PROGRAM', program).replaceAll('FILES', '/run/environment');
  const output = (name: string) => `[Service]\nStandardOutput=file:/run/said/${name}\n`;
  for (const [index, { unit, dropIns, environmentFiles }] of units.entries()) {
    const name = `case${index}`;
    writeHostFile(join(tree, `etc/systemd/system/${name}.service`), placed(unit));
    writeHostFile(join(tree, `etc/systemd/system/${name}.service.d/99-output.conf`), output(name));
    for (const [file, text] of Object.entries(dropIns)) {
      const [root, dropIn] = file.split('/');
      writeHostFile(join(tree, `${root}/systemd/system/${name}.service.d/${dropIn}`), placed(text));
    }
    for (const [file, text] of Object.entries(environmentFiles))
      writeHostFile(join(tree, `run/environment/${name}-${file}`), text);
  }
  const none = join(tree, 'none');
  writeFileSync(none, '');
  const host = await bootHost({ ca: none, cert: none, key: none }, '', tree);
  try {
    const start = `cp -r /var/lib/etcd/etc/. /etc/; cp -r /var/lib/etcd/run/. /run/; chmod +x ${program}; mkdir -p /run/said
systemctl daemon-reload
for at in $(seq 0 ${units.length - 1}); do systemctl start case$at; done
until [ -z "$(systemctl list-jobs --no-legend)" ]; do :; done
for at in $(seq 0 ${units.length - 1}); do printf '%s\\002' "$(cat /run/said/case$at)"; done`;
    const { stdout } = await host.run('sh', '-c', start);
    const outputs = stdout.split('\x02').slice(0, -1);
    const read = openHost(tree);
    let compared = 0;
    for (const [index, one] of outputs.entries()) {
      // A unit that systemd rejects prints nothing.
      if (one === '') continue;
      compared += 1;
      const unit = readUnit(read, `case${index}.service`);
      const { A = 'unset', B = 'unset' } = unit?.environment ?? {};
      const expected = [...(unit?.args.slice(1) ?? []), `A=${A}`, `B=${B}`, ''].join('\x01');
      expect.soft(expected, JSON.stringify(units[index], null, 1)).toBe(one);
    }
    expect(compared).toBeGreaterThan(units.length / 3);
  } finally {
    await host.stop();
  }
});
