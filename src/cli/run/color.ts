import type { ColorChoice } from '../../model/core/option-values.ts';
import { detectTerminal } from '../../ui/terminal.ts';

export function shouldUseColor(color: ColorChoice): boolean {
  const stdoutIsTerminal = process.stdout.isTTY === true;
  if (color === 'auto' && !stdoutIsTerminal) return false;
  return (
    detectTerminal({ env: process.env, stdoutIsTerminal, stdinIsTerminal: false, color }).display.colors !== 'none'
  );
}
