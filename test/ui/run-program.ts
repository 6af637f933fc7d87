import { makeFakeHost } from '../../lab/samples/screen-host.ts';
import { makeClusterView } from '../../lab/samples/views.ts';
import { runScreen } from '../../src/ui/run.tsx';
import { detectTerminal } from '../../src/ui/terminal.ts';
import { makeFakeMonitor } from './fake-monitor.ts';
import { scenarios } from './scenarios.ts';

/** Runs the screen on a synthetic cluster in a separate process. The argument names a fault to inject. */
const fault = process.argv[2];
const monitor = makeFakeMonitor([scenarios['slow-disk'] ?? makeClusterView([])]);
const broken =
  fault === 'broken-pane'
    ? Object.assign(Object.create(monitor), {
        trend() {
          throw new Error('no trend today');
        },
      })
    : monitor;
const { host } = makeFakeHost(broken, {
  suspend(repaint) {
    process.once('SIGCONT', repaint);
    process.kill(0, 'SIGTSTP');
  },
  sampleNow() {
    if (fault === 'throw')
      setTimeout(() => {
        throw new Error('thrown outside');
      });
    if (fault === 'reject') void Promise.reject(new Error('rejected outside'));
  },
});
const terminal = detectTerminal({
  env: process.env,
  stdoutIsTerminal: process.stdout.isTTY,
  stdinIsTerminal: process.stdin.isTTY,
});
const reason = await runScreen(host, {
  display: terminal.display,
  readsKeys: terminal.readsKeys,
  alternateScreen: true,
});
console.log(`left: ${reason}`);
