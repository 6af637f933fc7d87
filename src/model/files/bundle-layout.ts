/** The files that `etcdoc bundle` writes into one folder of its archive. `inspect` knows the reports by name. */
export const bundleFiles = {
  contents: 'etcdoc-bundle.txt',
  checkText: 'etcdoc-check.txt',
  checkJson: 'etcdoc-check.json',
  diagnosticsText: 'etcdoc-diagnose.txt',
  diagnosticsJson: 'etcdoc-diagnose.json',
  recording: 'recording.ndjson',
  log: 'etcd.log',
} as const;

/** These repeat what the recording and the log show. Only the JSON of the diagnostics has more. */
export const bundleReports: ReadonlySet<string> = new Set([
  bundleFiles.contents,
  bundleFiles.checkText,
  bundleFiles.checkJson,
  bundleFiles.diagnosticsText,
  bundleFiles.diagnosticsJson,
]);
