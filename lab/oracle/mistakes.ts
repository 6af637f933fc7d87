import { basename, dirname } from 'node:path';

export type Settings = Record<string, string>;

/** An edit of a node's set-up. Whether it does harm is decided by restarting etcd, and some are harmless on purpose. */
export type Mistake = {
  readonly kind: string;
  /** New values of etcd's settings. Undefined drops a setting. */
  readonly edit?: Readonly<Record<string, string | undefined>>;
  readonly command?: string;
};

const values = {
  'auto-compaction-retention': ['1', '1h', '1d'],
  'auto-compaction-mode': ['periodic', 'hourly'],
  'quota-backend-bytes': ['8589934592', '8G'],
  'heartbeat-interval': ['150', '500', '100ms'],
  'election-timeout': ['2500', '300'],
  'enable-pprof': ['true', 'enabled'],
  'log-level': ['error', 'verbose'],
  'snapshot-count': ['20000'],
};

/** Derives mistakes from every setting of a member, and from every file that one names. */
export function listMistakes(settings: Settings, address: string): Mistake[] {
  const inSettings = Object.entries(settings).flatMap(([name, value]): Mistake[] => {
    const change = (kind: string, ...texts: (string | undefined)[]) =>
      texts.filter((text) => text !== value).map((text) => ({ kind, edit: { [name]: text } }));
    const isListener = name.startsWith('listen-');
    const urls = [
      ['https:', 'http:'],
      [':23', ':123'],
      [address, '10.77.0.99'],
      [/^[^,]*,/, ''],
      [/:\d+$/, ''],
    ] as const;
    return [
      { kind: 'typo', edit: { [name]: undefined, [`${name}x`]: value } },
      ...change('dropped', undefined),
      ...(value.startsWith('/') ? change('path', `${value}2`) : []),
      ...(isListener ? change('url', ...urls.map(([from, to]) => value.replace(from, to))) : []),
      ...(name.endsWith('-file') ? listFileMistakes(value) : []),
    ];
  });
  const inValues = Object.entries(values).flatMap(([name, texts]) =>
    texts.map((text) => ({ kind: 'value', edit: { [name]: text } })),
  );
  const member = `${settings['data-dir']}/member`;
  const inData = [member, `${member}/wal`].map((path) => ({ kind: 'data', command: `mv ${path} ${path}.moved` }));
  return [...inSettings, ...inValues, ...inData];
}

function listFileMistakes(path: string): Mistake[] {
  const [stem, extension] = basename(path).split('.');
  const replacePair = (name: string) => `cd ${dirname(path)}; cp ${name}.crt ${stem}.crt; cp ${name}.key ${stem}.key`;
  const damage = [
    `rm ${path}`,
    `: > ${path}`,
    `truncate -s 100 ${path}`,
    `cp ${dirname(path)}/client.${extension} ${path}`,
  ];
  const resave = [
    `sed -i 's/$/\\r/' ${path}`,
    `sed -i '1i # renewed' ${path}`,
    `sed -i '1s/^/\\xef\\xbb\\xbf/' ${path}`,
  ];
  const renewals = extension === 'key' ? ['renewed', 'foreign', 'misnamed', 'expired', 'client'].map(replacePair) : [];
  return Object.entries({ damage, resave, renewals }).flatMap(([kind, commands]) =>
    commands.map((command) => ({ kind, command })),
  );
}
