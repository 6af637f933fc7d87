/** The files that `etcdoc bundle` writes into one folder of its archive. `inspect` knows the reports by name. */
export const bundleFiles = {
  contents: 'etcdoc-bundle.txt',
  checkText: 'etcdoc-check.txt',
  checkJson: 'etcdoc-check.json',
  diagnosticsText: 'etcdoc-diagnose.txt',
  diagnosticsJson: 'etcdoc-diagnose.json',
  host: 'etcdoc-host.txt',
  recording: 'recording.ndjson',
  log: 'etcd.log',
} as const;

/** etcdoc wrote these reports, so they are not read as logs. `inspect` uses only the JSON of the diagnostics. */
export const bundleReports: ReadonlySet<string> = new Set([
  bundleFiles.contents,
  bundleFiles.host,
  bundleFiles.checkText,
  bundleFiles.checkJson,
  bundleFiles.diagnosticsText,
  bundleFiles.diagnosticsJson,
]);
