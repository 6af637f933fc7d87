import { spawn } from 'node:child_process';
import { resolveProgramFile } from '../program/program.ts';

/** Returns the path of the Node.js bundle: that of the release being recorded, or else the one built for the tests. */
export async function resolveNodeBundle(): Promise<string> {
  const { ETCDOC_TESTED_PROGRAM: tested } = process.env;
  return tested?.endsWith('.js') ? tested : resolveProgramFile('bundle.mjs');
}

/** Pipes a script into a shell and returns its output. Rejects if the shell fails. */
export function runShellScript(shell: string, script: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(shell, ['-s'], { stdio: ['pipe', 'pipe', 'inherit'] });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.on('error', reject);
    child.on('close', (code) => (code === 0 ? resolve(output) : reject(new Error(`${shell} exited with ${code}`))));
    child.stdin.end(script);
  });
}
