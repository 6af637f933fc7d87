import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { EtcdSettings } from '../../etcd/discovery/evaluate-settings.ts';
import { splitUrls } from '../../etcd/discovery/urls.ts';
import { listKeyUsages } from '../../etcd/transport/tls-errors.ts';
import type { FaultFact } from '../../model/sample/fault-facts.ts';
import type { StartFault } from '../../model/sample/local-node.ts';
import { isTrueSetting } from '../../model/sample/next-start.ts';
import { deferredFs } from '../../system/guarded-fs/deferred-fs.ts';
import { tryOr } from '../../system/try-or.ts';
import { isLoopback, stripBrackets } from '../../util/address.ts';
import { joinFirstFew } from '../../util/strings.ts';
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
  const toUnsetFault = (effect: StartFault['effect'], flag: string, neededBy: string): StartFault => ({
    effect,
    answer: 'no',
    fact: { kind: 'tls-flag-unset', flag, neededBy, config: configFile },
  });
  if (unset[0] !== undefined) return toUnsetFault('tls', unset[0], 'an https URL');
  const open = (flag: string) => openPem(context, settings[flag], `--${flag}`);
  const [cert, key, ca] = [open(flags.cert), open(flags.key), open(flags.ca)];
  const isCaMissing = ca?.text === undefined;
  const fatal = checkPair(cert, key, configFile) ?? (isCaMissing ? checkCertificates(ca, configFile) : undefined);
  if (fatal !== undefined) return { effect: 'tls', answer: 'no', fact: fatal };
  const effect = side ? 'peers' : 'clients';
  // Without a CA file, etcd uses the CAs of the system, which rarely include the cluster's.
  if (!settings[flags.ca] && isTrueSetting(settings[`${side}client-cert-auth`]))
    return { ...toUnsetFault(effect, flags.ca, `--${side}client-cert-auth`), answer: 'unknown' };
  const fact = checkCertificates(ca, configFile) ?? (side ? checkPeerTrust : checkClientTrust)(context, cert, ca);
  return fact === undefined ? checkNames(context, side, cert) : { effect, answer: 'no', fact };
}

/** The member list and the API server show which URLs are in use. Without them, the node's own settings do. */
function checkNames(context: StartContext, side: Side, cert: OptionalPem): StartFault | undefined {
  const { launch, member } = context;
  const used = side ? splitUrls(member?.peerUrls.join()) : listApiServerUrls(context);
  const advertised = splitUrls(launch.server.settings[side ? 'initial-advertise-peer-urls' : 'advertise-client-urls']);
  const leaf = cert?.certificates[0];
  if (cert === undefined || leaf === undefined) return undefined;
  // Peers ignore the advertised URL of a member that they list.
  for (const urls of side && used.length > 0 ? [used] : [used, advertised]) {
    const names = urls.flatMap(({ hostname, protocol }) => (protocol === 'https:' ? stripBrackets(hostname) : []));
    const [name] = names.filter((host) => !isWildcard(host));
    if (!name || names.some((host) => (isIP(host) ? leaf.checkIP(host) : leaf.checkHost(host)))) continue;
    const own = leaf.subjectAltName?.split(', ').map((entry) => entry.replace(/^[^:]*:/, ''));
    const others = own?.filter((host) => !isLoopback(host) && host !== '0:0:0:0:0:0:0:1') ?? [];
    return {
      effect: side ? 'peers' : 'clients',
      answer: side || urls === used ? 'no' : 'unknown',
      fact: { kind: 'name-missing', ...cert.names, name, otherNames: joinFirstFew(others, 2) },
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
  if (cert === undefined) return undefined;
  const { validFrom = '', validTo = '' } = cert.certificates[0] ?? {};
  const isExpired = Date.parse(validTo) < Date.now() && !isGenerated(launch);
  if (!isExpired && !(Date.parse(validFrom) > Date.now())) return undefined;
  const kind = isExpired ? 'expired' : 'not-yet-valid';
  return { effect: 'clients', answer: 'no', isSilent: true, fact: { kind, ...cert.names } };
}

/** `text` is undefined if the file does not exist. */
type PemFile = {
  readonly names: { readonly file: string; readonly role: string };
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
  return { names: { file: path, role }, text, certificates };
}

function toDamage({ names, text }: PemFile, kind: 'no-certificate' | 'no-private-key', config: string): FaultFact {
  if (text === undefined) return { kind: 'pem-missing', ...names, config };
  return { kind: text.trim() === '' ? 'pem-empty' : kind, ...names, config };
}

const toOtherFile = ({ names }: PemFile) => ({ otherFile: names.file, otherRole: names.role });

const checkCertificates = (file: OptionalPem, config: string): FaultFact | undefined =>
  file?.certificates.length === 0 ? toDamage(file, 'no-certificate', config) : undefined;

function checkPair(cert: OptionalPem, key: OptionalPem, config: string): FaultFact | undefined {
  const damage = checkCertificates(cert, config);
  if (damage !== undefined || key === undefined) return damage;
  const block = /^-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----[^-]+^-----END \1-----/m.exec(key.text ?? '')?.[0];
  const privateKey = block && tryOr(() => createPrivateKey(block), undefined);
  if (!privateKey) return toDamage(key, 'no-private-key', config);
  const matches = tryOr(() => cert?.certificates[0]?.checkPrivateKey(privateKey), false);
  if (cert === undefined || matches !== false) return undefined;
  return { kind: 'key-mismatch', ...key.names, ...toOtherFile(cert), config };
}

/** The other members have certificates from the same CA, unless a rotation is under way. */
function checkPeerTrust({ launch }: StartContext, cert: OptionalPem, ca: OptionalPem): FaultFact | undefined {
  const isAlsoClient = ca !== undefined && !launch.server.settings['peer-client-cert-file'];
  return (
    checkIssuer(cert, ca) ??
    checkUsage(cert, 'serverAuth') ??
    (isAlsoClient ? checkUsage(cert, 'clientAuth') : undefined)
  );
}

/** Servers and clients can have separate CAs, so only the API server's files show what must verify what. */
function checkClientTrust(context: StartContext, cert: OptionalPem, ca: OptionalPem): FaultFact | undefined {
  const { apiServer } = context;
  const urls = listApiServerUrls(context);
  const open = (path: string | undefined, role: string) =>
    urls.length === 0 ? undefined : openPem(context, path, `the API server's ${role}`);
  return (
    checkUsage(cert, 'serverAuth') ??
    checkIssuer(cert, open(apiServer?.ca, 'CA')) ??
    checkIssuer(open(apiServer?.cert, 'certificate'), ca)
  );
}

function checkIssuer(cert: OptionalPem, ca: OptionalPem): FaultFact | undefined {
  const [leaf, ...intermediates] = cert?.certificates ?? [];
  if (cert === undefined || leaf === undefined || !ca?.certificates.length) return undefined;
  const isSigned = (subject: X509Certificate, issuer: X509Certificate) =>
    subject.fingerprint256 === issuer.fingerprint256 ||
    (subject.issuer === issuer.subject && tryOr(() => subject.verify(issuer.publicKey), false));
  // Iterating over a Set also visits what is added meanwhile.
  const chain = new Set([leaf]);
  for (const link of chain) {
    if (ca.certificates.some((root) => isSigned(link, root))) return undefined;
    for (const issuer of intermediates) if (isSigned(link, issuer)) chain.add(issuer);
  }
  return { kind: 'untrusted', ...ca.names, ...toOtherFile(cert) };
}

function checkUsage(cert: OptionalPem, usage: 'serverAuth' | 'clientAuth'): FaultFact | undefined {
  const leaf = cert?.certificates[0];
  if (cert === undefined || leaf === undefined || listKeyUsages(leaf).includes(usage)) return undefined;
  return { kind: 'usage-missing', ...cert.names, usage };
}
