import { spawn } from 'node:child_process';
import { labIgnoreEnv } from '../../lab/cluster/ignored-reasons.ts';
import { programFile } from '../build/fresh-build.ts';

/** Runs the bundle on this terminal and returns its exit code. Forwards signals so that it restores the terminal. */
export function runProgram(args: readonly string[]): Promise<number> {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^ETCD(CTL|OC)_/.test(name)));
  const child = spawn(process.execPath, [programFile, ...args], { stdio: 'inherit', env: { ...env, ...labIgnoreEnv } });
  const forward = (signal: NodeJS.Signals) => child.kill(signal);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, forward);
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      // A signal is a normal way to stop the demo.
      resolve(code ?? (signal === 'SIGINT' || signal === 'SIGTERM' || signal === 'SIGHUP' ? 0 : 1));
    });
  });
}
