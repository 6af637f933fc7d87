import { readFileSync } from 'node:fs';
import { request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import type { LabCluster } from './lab-cluster.ts';
import type { LabMember } from './member.ts';

export type Page = { readonly status: number; readonly body: string };

/** Requests a path from the member's metrics listener, with the cluster's client certificate if it uses TLS. */
export function fetchMemberPage(cluster: LabCluster, member: LabMember, path: string): Promise<Page> {
  const url = new URL(path, member.metricsUrl);
  const { tls } = cluster;
  const files = tls && { ca: readFileSync(tls.ca), cert: readFileSync(tls.cert), key: readFileSync(tls.key) };
  return new Promise((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(5_000) } as const;
    const request = url.protocol === 'https:' ? requestTls(url, { ...options, ...files }) : requestPlain(url, options);
    request.on('error', reject);
    request.on('response', (response) => {
      let body = '';
      response.setEncoding('utf8').on('error', reject);
      response.on('data', (chunk: string) => {
        body += chunk;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
    });
    request.end();
  });
}

/** Returns the member's /metrics page. */
export async function scrape(cluster: LabCluster, member: LabMember): Promise<string> {
  return (await fetchMemberPage(cluster, member, '/metrics')).body;
}

/** `series` must match the name and labels exactly. Returns undefined if the page lacks it. */
export function findSeriesValue(page: string, series: string): number | undefined {
  const line = page.split('\n').find((candidate) => candidate.startsWith(`${series} `));
  return line === undefined ? undefined : Number(line.slice(series.length + 1));
}

/** Sums the Range calls (including rejected ones) and all response bytes sent to clients, over all members. */
export async function readClientTraffic(
  cluster: LabCluster,
): Promise<{ readonly ranges: number; readonly bytes: number }> {
  const pages = (await Promise.all(cluster.members.map((member) => scrape(cluster, member)))).join('\n');
  const sum = (series: RegExp) => [...pages.matchAll(series)].reduce((total, [, value]) => total + Number(value), 0);
  return {
    ranges: sum(/^grpc_server_handled_total\{.*grpc_method="Range".*\} (\S+)$/gm),
    bytes: sum(/^etcd_network_client_grpc_sent_bytes_total (\S+)$/gm),
  };
}
