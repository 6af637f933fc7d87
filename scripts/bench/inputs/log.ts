import { appendFileSync } from 'node:fs';

/** Appends the traces of slow reads, spread over the last 15 minutes. */
export function fillLog(path: string, logBytes: number): void {
  const [end, chunks] = [Date.now(), 900];
  for (let second = 0; second < chunks; second += 1) {
    const ts = new Date(end - (chunks - second) * 1000).toISOString();
    const request = 'key:"/registry/pods/" range_end:"/registry/pods0" limit:500';
    const fields = { level: 'info', ts, caller: 'traceutil/trace.go:171', msg: 'trace[1234567890] range', request };
    const line = `${JSON.stringify({ ...fields, duration: '104.5ms', start: ts, end: ts, step_count: 2 })}\n`;
    appendFileSync(path, line.repeat(Math.ceil(logBytes / chunks / line.length)));
  }
}
