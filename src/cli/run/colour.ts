import type { ColorChoice } from '../../model/basics/screen-options.ts';
import { terminalUse } from '../../ui/terminal.ts';

export function inColour(color: ColorChoice): boolean {
  const stdoutIsTerminal = process.stdout.isTTY === true;
  if (color === 'auto' && !stdoutIsTerminal) return false;
  return terminalUse({ env: process.env, stdoutIsTerminal, stdinIsTerminal: false, color }).look.colors !== 'none';
}
