/**
 * On SIGUSR1, Node opens a debugger on a loopback port, which gives every local user this process's privileges. An
 * empty handler prevents that. This file must be imported first.
 */
process.on('SIGUSR1', () => {});

// A signal that arrived before the handler can still open the debugger, several seconds later on a busy machine.
const flags = [...process.execArgv, process.env.NODE_OPTIONS].join(' ');
const isRequested = /--inspect(-brk|-wait)?\b(?!-)/.test(flags);
if (!isRequested && process.features.inspector) {
  const until = performance.now() + 10_000;
  const timer = setInterval(() => {
    const inspector = process.getBuiltinModule('node:inspector');
    if (inspector.url() !== undefined) inspector.close();
    if (performance.now() > until) clearInterval(timer);
  }, 50).unref();
}
