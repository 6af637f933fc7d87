import { resolveSrv } from 'node:dns/promises';
import { answerWithin } from '../../system/deadline.ts';
import { UsageError } from '../../text/errors.ts';
import type { Given } from './read-settings.ts';

type Record = { readonly name: string; readonly port: number };

/** Endpoints from the SRV records that etcd clients look up: `_etcd-client-ssl._tcp` as https, `_etcd-client._tcp` as http. */
export async function endpointsFromSrv(
  domain: Given,
  name: string | undefined,
  timeoutMs: number,
  lookUp: (service: string) => Promise<readonly Record[]> = resolveSrv,
): Promise<readonly string[]> {
  const suffix = name ? `-${name}` : '';
  const ask = (service: string) => answerWithin(lookUp(`_${service}${suffix}._tcp.${domain.value}`), timeoutMs);
  const [secure, plain] = await Promise.allSettled([ask('etcd-client-ssl'), ask('etcd-client')]);
  const urls = [...urlsOf('https', secure), ...urlsOf('http', plain)];
  if (urls.length > 0) return urls;
  const reason = secure.status === 'rejected' ? String((secure.reason as Error).message) : 'no records';
  throw new UsageError(
    domain.from,
    `no etcd SRV records under ${domain.value}`,
    reason,
    'check the domain, or pass --endpoints',
  );
}

function urlsOf(scheme: string, answer: PromiseSettledResult<readonly Record[]>): string[] {
  if (answer.status === 'rejected') return [];
  return answer.value.map((record) => `${scheme}://${record.name.replace(/\.$/, '')}:${record.port}`);
}
