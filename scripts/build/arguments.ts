import { type Architecture, architectures, type BuildOptions, getHostArchitecture } from './executable.ts';

export type BuildRequest = BuildOptions & {
  readonly architectures: readonly Architecture[];
  /** The output directory, relative to the checkout. */
  readonly directory: string;
};

const noAotFlag = '--no-aot';

/** Parses the arguments of `npm run build:binary` and `npm run package`: [ARCHITECTURE...] [--no-aot] */
export function parseBuildArguments(args: readonly string[], env: NodeJS.ProcessEnv): BuildRequest {
  // npm takes a flag in front of `--` as its own setting, and does not pass it on.
  if (env.npm_config_aot !== undefined) throw new Error(`npm consumed the flag: write "-- ${noAotFlag}" to pass it on`);
  const supported = Object.keys(architectures) as Architecture[];
  // amd64 is the name that container images use for x64.
  const names = new Map<string, Architecture>([
    ['host', getHostArchitecture()],
    ...supported.map((name) => [name, name] as const),
    ['amd64', 'x64'],
  ]);
  const requested = args
    .filter((arg) => arg !== noAotFlag)
    .map((arg) => {
      const architecture = names.get(arg);
      if (architecture !== undefined) return architecture;
      throw new Error(
        `unknown argument "${arg}": use an architecture (${[...names.keys()].join(', ')}) or ${noAotFlag}`,
      );
    });
  const allowAot = !args.includes(noAotFlag);
  return {
    architectures: requested.length > 0 ? [...new Set(requested)] : supported,
    allowAot,
    // The benchmark and the release scripts reuse the files in dist/, so another kind of build must not replace them.
    directory: allowAot ? 'dist' : 'dist/no-aot',
  };
}
