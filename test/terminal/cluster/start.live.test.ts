import { copyFileSync } from 'node:fs';
import { test } from 'vitest';
import {
  createAuthority,
  issueClientCert,
  issueWrongNameCert,
  makeExpiredOptions,
  writeAuthority,
  writePem,
} from '../../../lab/cluster/certificates.ts';
import { pickRefusedUrl } from '../../../lab/fakes/hostile-tcp.ts';
import { collapseScreenText, isHelpShown } from '../../../lab/terminal/screen-queries.ts';
import { getClusterPki, setUpLab } from '../../scenarios/lab.ts';
import { openTop, type Top } from './top.ts';

const lab = setUpLab();

test('reports that nothing is listening, and stays responsive', async () => {
  const cluster = await lab.cluster({ members: 1, version: '3.4', tls: 'none' });
  const url = await pickRefusedUrl();
  const top = lab.keep(await openTop(cluster, ['--endpoints', url]));
  await waitForError(top, new URL(url).host);
  await expectHelpOpens(top);
  await top.expectCleanQuit();
});

test('reports a wrong CA, an expired client certificate and a wrong name before the first sample', async () => {
  const cluster = await lab.cluster({ members: 3, version: '3.6', tls: 'mtls' });
  const { authority, server } = getClusterPki(cluster);
  const ca = writeAuthority(cluster.directory, await createAuthority('another CA'), 'other-ca');
  const wrongCa = lab.keep(await openTop(cluster, ['--cacert', ca]));
  await waitForError(wrongCa, ca);
  await expectHelpOpens(wrongCa);
  await wrongCa.expectCleanQuit();

  const over = writePem(cluster.directory, 'over', await issueClientCert(authority, makeExpiredOptions(1)));
  const late = lab.keep(await openTop(cluster, ['--cert', over.cert, '--key', over.key]));
  const yesterday = new Date(Date.now() - 86_400_000).toISOString().slice(0, 10);
  await waitForError(late, over.cert, yesterday);
  await late.expectCleanQuit();

  const elsewhere = writePem(cluster.directory, 'elsewhere', await issueWrongNameCert(authority));
  copyFileSync(elsewhere.cert, server.cert);
  copyFileSync(elsewhere.key, server.key);
  const wrongName = lab.keep(await openTop(cluster));
  await waitForError(wrongName, 'elsewhere.invalid', '192.0.2.1');
  await wrongName.expectCleanQuit();
});

/** Waits for a screen with these error details, ignoring line breaks. */
async function waitForError(top: Top, ...details: readonly string[]): Promise<void> {
  await top.until(
    (screen) => details.every((detail) => collapseScreenText(screen).includes(detail)),
    details.join(', '),
  );
}

async function expectHelpOpens(top: Top): Promise<void> {
  top.send('?');
  await top.until(isHelpShown, 'the help');
  top.send('\x1b');
  await top.until((screen) => !isHelpShown(screen), 'the help gone');
}
