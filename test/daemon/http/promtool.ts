import { execFile } from 'node:child_process';

/** Returns the output of `promtool check metrics`, which is empty for a valid page. */
export function lintMetrics(text: string): Promise<string> {
  return new Promise((resolve) => {
    const child = execFile('promtool', ['check', 'metrics'], (error, stdout, stderr) => {
      const output = `${stdout}${stderr}`.trim();
      resolve(output === '' && error ? `promtool failed: ${error.message}` : output);
    });
    child.stdin?.on('error', () => {});
    child.stdin?.end(text);
  });
}
