import { syncBuiltinESMExports } from 'node:module';
import os, { hostname } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { onBun } from '../../../lab/runtime.ts';
import { isLocalName, listLocalNames } from '../../../src/daemon/peers/local-member.ts';
import { skipUnless } from '../../skips.ts';

test(
  'without netlink, as in a sandbox, only the host name and loopback are known',
  skipUnless(!onBun, "Bun's built-in modules cannot be mocked"),
  () => {
    const interfaces = vi.spyOn(os, 'networkInterfaces').mockImplementation(() => {
      throw new Error('uv_interface_addresses returned Unknown system error 97');
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      interfaces.mockRestore();
      syncBuiltinESMExports();
    });
    const here = listLocalNames();
    expect([...here]).toEqual([hostname().toLowerCase()]);
    expect(isLocalName('127.0.0.1', here)).toBe(true);
  },
);
