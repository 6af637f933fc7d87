import { createFileSink } from '../../daemon/log/line-queue.ts';
import { runDaemon } from '../../daemon/run.ts';
import { listConfigCandidates } from '../options/config-file.ts';
import { readDaemonConfig, type ServeFlags } from '../options/daemon-configuration.ts';
import { isOutputFile } from '../process/standard-output.ts';
import { version } from '../process/version.ts';

export async function runServeCommand(flags: ServeFlags): Promise<number> {
  await runDaemon({
    version,
    readConfig: () => readDaemonConfig(flags),
    configFiles: listConfigCandidates(flags.config, process.env).map(({ file }) => file),
    sink: isOutputFile() ? createFileSink(process.stdout.fd) : process.stdout,
  });
  return 0;
}
