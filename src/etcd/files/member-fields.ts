import type { StoredMember } from '../../model/stored/database.ts';
import type { EntryDetails } from '../../model/stored/entry-details.ts';
import { redactUrls } from '../../text/clean.ts';
import { tryParseJson } from '../../util/json.ts';
import { shorten, shortenAll } from '../../util/shorten.ts';
import { readMember } from './database-entries.ts';

/** Takes an entry of the database's `members` bucket. */
export function readStoredMember(key: Buffer, value: Buffer): StoredMember {
  const { id, name, learner } = readMember(key, value);
  const { peerUrls = [], clientUrls = [] } = pickMemberFields(tryParseJson(value.toString('utf8')));
  return { id: shorten(id), name: shorten(name), learner, peerUrls, clientUrls };
}

/** Takes a member as etcd stores it in JSON, both in the WAL and in the database. */
export function pickMemberFields(member: unknown): Pick<EntryDetails, 'name' | 'peerUrls' | 'clientUrls'> {
  const { name, peerURLs, clientURLs }: Record<string, unknown> = Object(member);
  return {
    name: typeof name === 'string' && name !== '' ? shorten(name) : undefined,
    peerUrls: pickUrls(peerURLs),
    clientUrls: pickUrls(clientURLs),
  };
}

export const pickVersion = (text: unknown): string | undefined =>
  typeof text === 'string' && /^\d+\.[\w.+-]{1,40}$/.test(text) ? text : undefined;

/** The ID 0 means no member. */
export const formatOptionalId = (id: bigint): string | undefined => (id === 0n ? undefined : id.toString(16));

/** etcd accepts a URL with a password. */
const pickUrls = (urls: unknown): string[] | undefined =>
  Array.isArray(urls) ? shortenAll(urls.filter((url) => typeof url === 'string').map(redactUrls)) : undefined;
