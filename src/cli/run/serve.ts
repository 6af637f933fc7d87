import { createFileSink } from '../../daemon/log/file-sink.ts';
import { runDaemon } from '../../daemon/run.ts';
import { configurationFiles, readConfiguration, type ServeFlags } from '../options/daemon-configuration.ts';
import { isOutputFile } from '../process/standard-output.ts';
import { version } from '../process/version.ts';

export async function serve(flags: ServeFlags): Promise<number> {
  await runDaemon({
    version,
    read: () => readConfiguration(flags),
    files: configurationFiles(flags),
    sink: isOutputFile() ? createFileSink(process.stdout.fd) : process.stdout,
  });
  return 0;
}
