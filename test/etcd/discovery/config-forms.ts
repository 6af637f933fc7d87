/** Config files with which etcd listens at `url`. `rest` holds further `key: value` lines. */
export function buildConfigForms(url: string, rest: string): Record<string, string | Buffer> {
  const listen = `listen-client-urls: ${url}`;
  const wrong = 'listen-client-urls: invalid';
  const base = `${rest}\n${listen}\n`;
  const json = JSON.stringify(
    Object.fromEntries(
      base
        .trim()
        .split('\n')
        .map((line) => line.split(': ')),
    ),
    null,
    '\t',
  );
  return {
    'unindented list': `log-outputs: [\nstderr,\n]\n${base}`,
    'unindented quote': `${rest}\nlisten-client-urls: "${url.replace('//', '//\\\n')}"`,
    'second document': `%YAML 1.1\n---\n${base}---\n${wrong}\n[`,
    'duplicate key': `${wrong}\n${base}`,
    tabs: `log-outputs: [\n\tstderr\n]\n${base.replaceAll(': ', ':\t')}`,
    'YAML 1.1 scalars': `${base}enable-pprof: Off\nsnapshot-count: 10_000`,
    alias: `${rest}\nx: &url ${url}\nlisten-client-urls: *url`,
    'merge after the key': `${rest}\n${wrong}\nx: &x\n  ${listen}\n<<: [*x, {${wrong}}]`,
    'mixed case': `${rest}\nListen-Client-URLs: ${url}\nLISTEN${wrong.slice(6)}\nlisten-client-urls:`,
    'tag and block scalar': `${rest}\nlisten-client-urls: !url >-#\n  ${url}\nx: "\\'"#`,
    'JSON with trailing text': `${json}\n}`,
    'BOM and CRLF': `\ufeff${base.replaceAll('\n', '\r\n')}`,
    'UTF-16': Buffer.from(`\ufeff${base}`, 'utf16le'),
  };
}
