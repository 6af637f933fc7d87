import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { StartFault } from '../../model/sample/local-node.ts';
import { isTrueSetting } from '../../model/sample/next-start.ts';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { tryOr } from '../../system/try-or.ts';
import { isLoopback, stripBrackets } from '../../util/address.ts';
import { joinFirstFew } from '../../util/strings.ts';
import type { EtcdSettings } from '../discovery/evaluate-settings.ts';
import { splitUrls } from '../discovery/urls.ts';
import { listKeyUsages } from '../transport/tls-errors.ts';
import { findListenUrl, isWildcard } from './address-faults.ts';
import { canJudgePath, isGenerated, type StartContext } from './start-context.ts';

/** The prefix of the flags for the client port, and for the peer port. */
type Side = '' | 'peer-';

const usesTls = (settings: EtcdSettings, side: Side): boolean =>
  /https:/.test(settings[side ? 'listen-peer-urls' : 'listen-client-urls'] ?? '');

const listSides = (settings: EtcdSettings): readonly Side[] =>
  (['', 'peer-'] as const).filter((side) => usesTls(settings, side));

export const listTlsFiles = (settings: EtcdSettings): readonly string[] =>
  listSides(settings).flatMap((side) =>
    ['cert', 'key', 'trusted-ca'].flatMap((role) => settings[`${side}${role}-file`] || []),
  );

export const findTlsFaults = (context: StartContext): readonly StartFault[] =>
  listSides(context.launch.server.settings).flatMap((side) => inspectSide(context, side) ?? []);

function inspectSide(context: StartContext, side: Side): StartFault | undefined {
  const { server, path, configFile = path } = context.launch;
  const { settings } = server;
  const flags = { cert: `${side}cert-file`, key: `${side}key-file`, ca: `${side}trusted-ca-file` };
  const unset = [flags.cert, flags.key].filter((flag) => !settings[flag]);
  // A distribution such as RKE2 generates its config file at each start.
  if (unset.length === 2 && (server.sources?.config || isTrueSetting(settings[`${side}auto-tls`]))) return undefined;
  const toUnsetFault = (effect: StartFault['effect'], flag: string, need: string): StartFault => ({
    effect,
    answer: 'no',
    text: `--${flag} is not set, but ${need} needs it`,
    remedy: `Set --${flag} in ${configFile}`,
  });
  if (unset[0] !== undefined) return toUnsetFault('tls', unset[0], 'an https URL');
  const open = (flag: string) => openPem(context, settings[flag], `--${flag}`);
  const [cert, key, ca] = [open(flags.cert), open(flags.key), open(flags.ca)];
  const remedy = `Restore the right file, or correct its path in ${configFile}`;
  const fatal = describePair(cert, key) ?? (ca?.text === undefined ? describeCertificates(ca) : undefined);
  if (fatal !== undefined) return { effect: 'tls', answer: 'no', text: fatal, remedy };
  const effect = side ? 'peers' : 'clients';
  // Without a CA file, etcd uses the CAs of the system, which rarely include the cluster's.
  if (!settings[flags.ca] && isTrueSetting(settings[`${side}client-cert-auth`]))
    return { ...toUnsetFault(effect, flags.ca, `--${side}client-cert-auth`), answer: 'unknown' };
  const text = describeCertificates(ca) ?? (side ? describePeerTrust : describeClientTrust)(context, cert, ca);
  // Either of two files can be the wrong one, and one of them can be the API server's.
  if (text === undefined) return checkNames(context, side, cert);
  return { effect, answer: 'no', text, remedy: 'Undo the last change to the certificates or their paths' };
}

/** The member list and the API server show which URLs are in use. Without them, the node's own settings do. */
function checkNames(context: StartContext, side: Side, cert: OptionalPem): StartFault | undefined {
  const { launch, member } = context;
  const used = side ? splitUrls(member?.peerUrls.join()) : listApiServerUrls(context);
  const advertised = splitUrls(launch.server.settings[side ? 'initial-advertise-peer-urls' : 'advertise-client-urls']);
  const leaf = cert?.certificates[0];
  // Peers ignore the advertised URL of a member that they list.
  for (const urls of side && used.length > 0 ? [used] : [used, advertised]) {
    const names = urls.flatMap(({ hostname, protocol }) => (protocol === 'https:' ? stripBrackets(hostname) : []));
    const [name] = names.filter((host) => !isWildcard(host));
    if (!leaf || !name || names.some((host) => (isIP(host) ? leaf.checkIP(host) : leaf.checkHost(host)))) continue;
    const own = leaf.subjectAltName?.split(', ').map((entry) => entry.replace(/^[^:]*:/, ''));
    const others = own?.filter((host) => !isLoopback(host) && host !== '0:0:0:0:0:0:0:1') ?? [];
    return {
      effect: side ? 'peers' : 'clients',
      answer: side || urls === used ? 'no' : 'unknown',
      text: `${cert?.label} is not valid for ${name}${others.length > 0 ? `, only for ${joinFirstFew(others, 2)}` : ''}`,
      remedy: `Install a certificate and key for ${name}. etcd loads them without a restart`,
    };
  }
  return undefined;
}

const listApiServerUrls = (context: StartContext): readonly URL[] =>
  splitUrls(context.apiServer?.endpoints.join()).filter((url) => findListenUrl(context, 'client', url));

/** Other checks alert on these, and cover the peer port. */
export function findExpiredCertificates(context: StartContext): readonly StartFault[] {
  const { launch, apiServer } = context;
  if (!usesTls(launch.server.settings, '')) return [];
  return [
    openPem(context, launch.server.settings['cert-file'], '--cert-file'),
    openPem(context, apiServer?.cert, "the API server's certificate"),
  ].flatMap((cert) => checkValidity(context, cert) ?? []);
}

/** RKE2 and K3s renew an expired certificate at their start. */
function checkValidity({ launch }: StartContext, cert: OptionalPem): StartFault | undefined {
  const { validFrom = '', validTo = '' } = cert?.certificates[0] ?? {};
  const isExpired = Date.parse(validTo) < Date.now() && !isGenerated(launch);
  if (!isExpired && !(Date.parse(validFrom) > Date.now())) return undefined;
  const text = `${cert?.label} ${isExpired ? 'has expired' : 'is not valid yet'}`;
  return {
    effect: 'clients',
    answer: 'no',
    isSilent: true,
    text,
    remedy: 'Check the clock of the host, then renew the certificate',
  };
}

/** `text` is undefined if the file does not exist. */
type PemFile = {
  readonly label: string;
  readonly text: string | undefined;
  readonly certificates: readonly X509Certificate[];
};

type OptionalPem = PemFile | undefined;

/** Unlike etcdoc's own options, these files are read as strictly as Go does, and nothing keeps their contents. */
function openPem(context: StartContext, path: string | undefined, role: string): OptionalPem {
  if (!path || !canJudgePath(context, path)) return undefined;
  const { host } = context;
  const text = tryOr(() => deferredFs.readFile(host.path(path), 1).toString('latin1'), undefined);
  if (text === undefined && host.stat(path) !== undefined) return undefined;
  const blocks = text?.match(/^-----BEGIN CERTIFICATE-----[^-]+^-----END CERTIFICATE-----/gm) ?? [];
  const certificates = blocks.flatMap((block) => tryOr(() => [new X509Certificate(block)], []));
  return { label: `${path} (${role})`, text, certificates };
}

function describeDamage({ label, text }: PemFile, content: string): string {
  if (text === undefined) return `${label} does not exist`;
  return text.trim() === '' ? `${label} is empty` : `${label} has no valid ${content}`;
}

const describeCertificates = (file: OptionalPem): string | undefined =>
  file?.certificates.length === 0 ? describeDamage(file, 'certificate') : undefined;

function describePair(cert: OptionalPem, key: OptionalPem): string | undefined {
  const damage = describeCertificates(cert);
  if (damage !== undefined || key === undefined) return damage;
  const block = /^-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----[^-]+^-----END \1-----/m.exec(key.text ?? '')?.[0];
  const privateKey = block && tryOr(() => createPrivateKey(block), undefined);
  if (!privateKey) return describeDamage(key, 'private key');
  const matches = tryOr(() => cert?.certificates[0]?.checkPrivateKey(privateKey), false);
  return matches === false ? `${key.label} does not match ${cert?.label}` : undefined;
}

/** The other members have certificates from the same CA, unless a rotation is under way. */
function describePeerTrust({ launch }: StartContext, cert: OptionalPem, ca: OptionalPem): string | undefined {
  const isAlsoClient = ca !== undefined && !launch.server.settings['peer-client-cert-file'];
  return (
    describeIssuer(cert, ca) ??
    describeUsage(cert, 'serverAuth') ??
    (isAlsoClient ? describeUsage(cert, 'clientAuth') : undefined)
  );
}

/** Servers and clients can have separate CAs, so only the API server's files show what must verify what. */
function describeClientTrust(context: StartContext, cert: OptionalPem, ca: OptionalPem): string | undefined {
  const { apiServer } = context;
  const urls = listApiServerUrls(context);
  const open = (path: string | undefined, role: string) =>
    urls.length === 0 ? undefined : openPem(context, path, `the API server's ${role}`);
  return (
    describeUsage(cert, 'serverAuth') ??
    describeIssuer(cert, open(apiServer?.ca, 'CA')) ??
    describeIssuer(open(apiServer?.cert, 'certificate'), ca)
  );
}

function describeIssuer(cert: OptionalPem, ca: OptionalPem): string | undefined {
  const [leaf, ...intermediates] = cert?.certificates ?? [];
  if (leaf === undefined || !ca?.certificates.length) return undefined;
  const isSigned = (subject: X509Certificate, issuer: X509Certificate) =>
    subject.fingerprint256 === issuer.fingerprint256 ||
    (subject.issuer === issuer.subject && tryOr(() => subject.verify(issuer.publicKey), false));
  // Iterating over a Set also visits what is added meanwhile.
  const chain = new Set([leaf]);
  for (const link of chain) {
    if (ca.certificates.some((root) => isSigned(link, root))) return undefined;
    for (const issuer of intermediates) if (isSigned(link, issuer)) chain.add(issuer);
  }
  return `${ca.label} does not verify ${cert?.label}`;
}

function describeUsage(cert: OptionalPem, usage: 'serverAuth' | 'clientAuth'): string | undefined {
  const leaf = cert?.certificates[0];
  return leaf && !listKeyUsages(leaf).includes(usage) ? `${cert?.label} lacks the key usage ${usage}` : undefined;
}
