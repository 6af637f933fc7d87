/** Prints to stderr, because stdout is reserved for the program's output. */
export function printStatus(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Prints the label, runs `body`, and appends the duration if it exceeds a second. */
export async function step<T>(label: string, body: () => Promise<T>): Promise<T> {
  const start = performance.now();
  process.stderr.write(`${label} ...`);
  try {
    return await body();
  } finally {
    const seconds = (performance.now() - start) / 1000;
    process.stderr.write(seconds > 1 ? ` ${seconds.toFixed(1)} s\n` : '\n');
  }
}

/** Runs an argument parser. If it throws, prints the message and exits with code 2. */
export function parseOrExit<T>(command: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    printStatus(`${command}: ${error instanceof Error ? error.message : error}`);
    process.exit(2);
  }
}
