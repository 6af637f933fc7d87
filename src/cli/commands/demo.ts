import { Command } from 'commander';
import { addHelp } from '../options/help.ts';
import { setRunner } from './set-runner.ts';

export function createDemoCommand(): Command {
  const command = new Command('demo').description('play a built-in recording; needs no cluster');
  addHelp(command, {
    examples: [
      ['Watch a slow disk, a runaway writer and a rolling reboot in two minutes', 'etcdoc demo'],
      ['Print one report for each scene', 'etcdoc demo | cat'],
    ],
    notes: [
      'The screen is that of etcdoc top. Space pauses, [ and ] step back and forward, + and - change the speed, and q quits.',
      'The recording is from a real etcd cluster with simulated Kubernetes nodes and load, and plays faster than real time. The demo opens no connection and ignores the config file.',
    ],
    exitCodes: [
      ['0', 'the demo was shown'],
      ['2', 'invalid usage'],
      ['3', 'the output could not be written'],
    ],
  });
  return setRunner(command, async () => (await import('../run/demo/demo.ts')).runDemoCommand);
}
