import type { EntryDetails } from '../../../model/stored/entry-details.ts';

/** For example, `add learner 8e9e05c52164694d, peer URLs https://10.0.0.4:2380`. The result is not sanitized. */
export function formatEntryDetails(details: EntryDetails = {}): string {
  const { action, alarm, memberId, name, learner, enabled } = details;
  const member = memberId && `${learner ? 'learner' : 'member'} ${memberId}${name ? ` (${name})` : ''}`;
  return [
    [action, alarm, alarm && member && 'on', member].filter(Boolean).join(' '),
    enabled !== undefined && (enabled ? 'enabled' : 'disabled'),
    ...labeledFields.map(([field, label, unit = '']) => {
      const text = [details[field] ?? []].flat().join(' ');
      return text && `${label} ${text}${unit}`;
    }),
  ]
    .filter(Boolean)
    .join(', ');
}

const labeledFields: readonly (readonly [field: keyof EntryDetails, label: string, unit?: string])[] = [
  ['peerUrls', 'peer URLs'],
  ['clientUrls', 'client URLs'],
  ['voters', 'voters'],
  ['learners', 'learners'],
  ['revision', 'revision'],
  ['index', 'index'],
  ['term', 'term'],
  ['version', 'version'],
  ['ttlSeconds', 'TTL', 's'],
  ['remainingSeconds', 'remaining at the last checkpoint', 's'],
  ['leases', 'leases'],
];
